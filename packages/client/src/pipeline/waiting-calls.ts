/**
 * Holds the calls that wait for the end of earlier ones (CO4 to CO7 in SPEC.md). Single writes need no help from here,
 * because the state machine orders them.
 *
 * A call that has to wait forms a group, which equal calls join until it begins or another call follows it. The calls of
 * a group share one turn, and each keeps its own deadline and signal.
 */
import type { TransactionOperation, TransactionResult } from "@aspenjs/kv";
import type { Clock } from "@aspenjs/runtime";
import type { Call } from "@aspenjs/store-kit/internal";
import type { PendingCall } from "../calls/pending-call.ts";
import { failureAhead, type CallPlace } from "../calls/progress.ts";
import type { WriteSession } from "../writes/write-session.ts";

/** How long a `stale` read with `fallback` waits for earlier writes. Beyond this there is probably no leader. */
const STALE_WAIT_MS_MAX = 500;

/** How a wait has ended: in the call's turn, or with the result of its transaction. */
export interface Ready {
  readonly logResult?: TransactionResult;
}

export interface Group {
  readonly place: CallPlace;
  readonly name: string | undefined;
  /** The calls that still wait. One that fails removes itself, so that a long wait collects no ended calls. */
  readonly waiters: Set<(ready: Promise<Ready>) => void>;
  /**
   * The outcome of the wait. It is `undefined` until the earlier calls have ended, or the read is sent as a
   * transaction.
   */
  ready: Promise<Ready> | undefined;
  isShared: boolean;
}

const REACHED = Promise.resolve<Ready>({});

export class WaitingCalls {
  readonly #session: WriteSession;
  readonly #clock: Clock;
  readonly #joinable = new Map<string | undefined, Group>();
  #isSendingRead = false;

  constructor(session: WriteSession, clock: Clock) {
    this.#session = session;
    this.#clock = clock;
  }

  /** Returns the group of equal calls, if the call can share its turn. The caller must release that turn. */
  join(call: Call): Group | undefined {
    const group = this.#joinable.size === 0 ? undefined : this.#joinable.get(nameOf(call));
    if (group === undefined || group.place.isEnded || group.place.isFollowed()) return undefined;
    group.place.retain();
    group.isShared = true;
    return group;
  }

  open(call: Call, place: CallPlace): Group {
    const group: Group = { place, name: nameOf(call), waiters: new Set(), ready: undefined, isShared: false };
    if (group.name !== undefined) this.#joinable.set(group.name, group);
    void place.reached().then(() => this.#begin(group, REACHED));
    const { logReadSteps } = call;
    if (logReadSteps !== undefined) place.note.onFollowed = () => this.#tryReadThroughLog(group, logReadSteps);
    return group;
  }

  /** Resolves when the call may go on, or with `undefined` when a read that must answer in an outage stops waiting (CO7). */
  wait(group: Group, { consistency, fallback }: Call, pending: PendingCall<void>): Promise<Ready | undefined> {
    const ready =
      group.ready ??
      new Promise<Ready>((resolve) => {
        group.waiters.add(resolve);
        pending.onEnd = () => group.waiters.delete(resolve);
      });
    if (consistency !== "stale" && fallback === undefined) return ready;
    const halfMs = Math.max(0, Math.floor((pending.expiresAtMs - this.#clock.nowMs()) / 2));
    if (consistency !== "stale") return pending.waitAtMost(halfMs, ready);
    const { place } = group;
    const hasFailed = (): boolean => (failureAhead(place) ?? place.note.call?.policy.lastError) !== undefined;
    if (fallback !== undefined) return pending.waitAtMost(hasFailed() ? 0 : Math.min(halfMs, STALE_WAIT_MS_MAX), ready);
    // The read must see a write that is only slow, or that waits for an election.
    return pending.waitAtMost(halfMs, ready).then((value) => value ?? (hasFailed() ? undefined : ready));
  }

  #begin(group: Group, ready: Promise<Ready>): void {
    if (group.ready !== undefined) return;
    group.ready = ready;
    if (this.#joinable.get(group.name) === group) this.#joinable.delete(group.name);
    for (const resume of group.waiters) resume(ready);
  }

  /**
   * Sends a read that a write follows as a transaction, once the writes before it are on their way. If they have ended
   * by then, an ordinary read costs less.
   */
  #tryReadThroughLog(group: Group, logReadSteps: NonNullable<Call["logReadSteps"]>): void {
    const { place } = group;
    place.note.onFollowed = undefined;
    if (group.ready !== undefined || place.blocker() === undefined) return;
    const retry = (): void => this.#tryReadThroughLog(group, logReadSteps);
    // A read asks the previous one to go first. In a long line of reads, nested calls would overflow the stack.
    if (this.#isSendingRead) return queueMicrotask(retry);
    this.#isSendingRead = true;
    const waiting = this.#session.waitToFollow(place);
    this.#isSendingRead = false;
    if (waiting !== undefined) return void waiting.then(retry);
    const steps = logReadSteps();
    if (steps === undefined) return;
    const sending = this.#send(place, steps);
    // Each waiter gets the error by its own promise, but the group may have none left.
    sending.catch(() => {});
    this.#begin(group, sending);
  }

  /** If the cluster refuses the transaction, as under a ticket that may only read, the calls read in their turn instead. */
  async #send(place: CallPlace, success: readonly TransactionOperation[]): Promise<Ready> {
    const logResult = await this.#session.read({ kind: "transaction", compares: [], success, failure: [] }, place);
    if (logResult !== undefined) return { logResult };
    await place.reached();
    return {};
  }
}

/** Returns a text that is equal for calls that may share a turn. It leaves out ranges, because `sharedBy` names them. */
function nameOf({ sharedBy, keys }: Call): string | undefined {
  // An unpaired surrogate separates the texts, because no key has one.
  return sharedBy === undefined ? undefined : `${keys.join("\udfff")}\udfff${sharedBy}`;
}
