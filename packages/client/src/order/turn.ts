import { AspenError } from "@aspenjs/api";
import type { PendingCall, SharedCall } from "../calls/pending-call.ts";
import type { RetryPolicy } from "../calls/retry-policy.ts";
import type { WriteNumber } from "../writes/session-window.ts";
import { NO_REACH, type Reach } from "./reach.ts";

/** What later writes need to know about the latest attempt of a write. */
export interface SentWrite {
  readonly number: WriteNumber;
  /** The position of this attempt among the attempts of all writes of the client, which tells which was sent first. */
  readonly attempt: number;
  /**
   * How many transport fragments the request has. A later request with fewer would overtake it. It is infinite for a
   * write with blobs, which the node has to check first.
   */
  readonly fragments: number;
}

/** The place of one call in the order of a client's calls. */
export class Turn implements SharedCall {
  readonly reach: Reach;
  call: PendingCall | undefined;
  sent: SentWrite | undefined;
  /** Runs whenever a later call is placed directly behind this one. */
  onFollowed: (() => void) | undefined;
  #earlier: Turn[] | undefined;
  /** The attempts of a predecessor that has failed. They explain a timeout of this call that comes right afterwards. */
  #failed: RetryPolicy | undefined;
  #isOver = false;
  #change: PromiseWithResolvers<void> | undefined;
  readonly #index: { remove(turn: Turn): void } | undefined;

  constructor(reach: Reach, index?: { remove(turn: Turn): void }) {
    this.reach = reach;
    this.#index = index;
  }

  /** The direct predecessors of this call that may still take effect. */
  get earlier(): readonly Turn[] {
    if (this.#earlier === undefined) return NO_TURNS;
    const failed = this.#earlier.find((turn) => turn.#isOver && turn.call?.hasFailed === true);
    if (failed !== undefined) this.#failed = failed.#failed ?? failed.call?.policy;
    return (this.#earlier = this.#earlier.filter((turn) => !turn.#isOver));
  }

  follow(earlier: Turn): void {
    (this.#earlier ??= []).push(earlier);
    earlier.onFollowed?.();
  }

  /**
   * Returns the turn of a write that is a step of this call. It follows the previous such step, and this turn lasts at
   * least as long.
   */
  step(): Turn {
    const step = new Turn(NO_REACH);
    step.#earlier = [...this.earlier];
    step.#failed = this.#failed;
    this.#earlier = [step];
    return step;
  }

  /** Resolves when the call is sent as a write the next time, or its turn is over. */
  changed(): Promise<void> {
    return (this.#change ??= Promise.withResolvers()).promise;
  }

  /** Resolves when the turns of all predecessors are over. */
  async reached(): Promise<void> {
    // The latest one usually ends last, so that one wait is enough.
    for (const turn of this.earlier.toReversed()) while (!turn.#isOver) await turn.changed();
  }

  noteSent(sent: SentWrite): void {
    this.sent = sent;
    this.#change?.resolve();
    this.#change = undefined;
  }

  /**
   * Notes that the call can no longer take effect. The turn ends only after those of its predecessors, because later
   * calls link only to this turn, and must still wait for those.
   */
  end(): void {
    if (this.earlier.length > 0) return this.#endWhenReached();
    this.#isOver = true;
    this.#index?.remove(this);
    this.#change?.resolve();
  }

  /** This is a separate method, because a closure in `end` would allocate on every call. */
  #endWhenReached(): void {
    void this.reached().then(() => this.end());
  }

  /** Whether an attempt has failed of the call at the head of those that this one waits for. */
  get isBehindFailure(): boolean {
    return this.#firstError() !== undefined;
  }

  lastError(): AspenError | undefined {
    if (this.earlier.length === 0) return this.#failed?.lastError;
    const error = this.#firstError();
    return error ?? new AspenError("timeout", "an earlier call of this client on the same key is still under way");
  }

  lastRefusal(): AspenError | undefined {
    return this.earlier.length === 0 ? this.#failed?.lastRefusal : this.#firstCall()?.policy.lastRefusal;
  }

  #firstError(): AspenError | undefined {
    const first = this.#firstCall();
    return first?.policy.lastError ?? first?.blockedBy?.lastError();
  }

  #firstCall(): PendingCall | undefined {
    let first = this.#earlier?.[0];
    for (let next = first; next !== undefined; next = next.#earlier?.[0]) first = next;
    return first?.call;
  }
}

const NO_TURNS: readonly Turn[] = [];
