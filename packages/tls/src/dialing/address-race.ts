/**
 * Dials the addresses of one peer as RFC 8305 ("happy eyeballs") does: each address has a head start over the next one,
 * and the session begins on the first link that opens. An address that leads nowhere costs its head start, not its
 * whole timeout. Keeps the invariants TD4 to TD6 of SPEC.md.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import type { TransportLimits } from "../limits.ts";
import type { SessionLink } from "../session-backend.ts";
import { callerGaveUp, deadlinePassed } from "../transport-error.ts";

export interface AddressRaceInit {
  readonly clock: Clock;
  readonly limits: Pick<TransportLimits, "addressHeadStartMs" | "connectTimeoutMs" | "dialsPerPeerMax">;
  readonly dial: (address: string, signal: AbortSignal) => Promise<SessionLink>;
  /** Resolves when a session with the peer is open, on this link or on one that the peer has opened. */
  readonly openSession: (address: string, link: SessionLink, signal: AbortSignal) => Promise<PeerId>;
  /** Called when the race has no address left. A later dial of the same peer starts a new race. */
  readonly onOver: () => void;
}

interface Attempt {
  readonly address: string;
  readonly outcome: PromiseWithResolvers<PeerId>;
  /** The number of callers that still wait for this address. */
  callers: number;
  /** Aborts the dial of this address. It is `undefined` while the address waits for its turn to be dialled. */
  controller: AbortController | undefined;
}

export class AddressRace {
  readonly #init: AddressRaceInit;
  /** The attempts by address, in the order in which the addresses were first requested. */
  readonly #attempts = new Map<string, Attempt>();
  #winner: Attempt | undefined;
  #headStartEndsMs = Number.NEGATIVE_INFINITY;
  #cancelTimer: CancelTimer = () => {};

  constructor(init: AddressRaceInit) {
    this.#init = init;
  }

  /**
   * Resolves when the peer is connected, at any of its addresses. Rejects with the error of this address. Calls for one
   * address share one dial, which ends early when the signals of all of them have aborted.
   */
  dial(address: string, signal: AbortSignal | undefined): Promise<PeerId> {
    const known = this.#attempts.get(address);
    const attempt = known ?? { address, outcome: Promise.withResolvers(), callers: 0, controller: undefined };
    attempt.callers += 1;
    const onAbort = (): void => signal && this.#removeCaller(attempt, callerGaveUp(signal));
    const stopListening = (): void => signal?.removeEventListener("abort", onAbort);
    signal?.addEventListener("abort", onAbort, { once: true });
    attempt.outcome.promise.then(stopListening, stopListening);
    if (known === undefined) {
      this.#attempts.set(address, attempt);
      this.#startNext();
    }
    return attempt.outcome.promise;
  }

  /** Ends all dials and resolves their callers, because the peer is now connected, whichever side dialled (TD6). */
  onConnected(peerId: PeerId): void {
    const reason = new AspenError("conflict", "the peer is connected");
    this.#end(reason, ({ outcome }) => outcome.resolve(peerId));
  }

  stop(error: AspenError): void {
    this.#end(error, ({ outcome }) => outcome.reject(error));
  }

  #end(reason: AspenError, settle: (attempt: Attempt) => void): void {
    const attempts = [...this.#attempts.values()];
    this.#attempts.clear();
    for (const attempt of attempts) {
      settle(attempt);
      attempt.controller?.abort(reason);
    }
    this.#startNext();
  }

  /** Dials the next address, or sets a timer for the end of the current head start (TD4). */
  #startNext(): void {
    this.#cancelTimer();
    if (this.#attempts.size === 0) {
      this.#init.onOver();
      return;
    }
    const { clock, limits } = this.#init;
    const waiting = [...this.#attempts.values()].filter(({ controller }) => controller === undefined);
    const dialling = this.#attempts.size - waiting.length;
    const [next] = waiting;
    if (next === undefined || this.#winner !== undefined || dialling >= limits.dialsPerPeerMax) return;
    const waitMs = dialling === 0 ? 0 : this.#headStartEndsMs - clock.nowMs();
    if (waitMs > 0) {
      this.#cancelTimer = clock.setTimer(waitMs, () => this.#startNext());
      return;
    }
    this.#headStartEndsMs = clock.nowMs() + limits.addressHeadStartMs;
    void this.#try(next);
    this.#startNext();
  }

  async #try(attempt: Attempt): Promise<void> {
    const { clock, limits, dial, openSession } = this.#init;
    const controller = new AbortController();
    const { signal } = controller;
    attempt.controller = controller;
    const cancelTimer = clock.setTimer(limits.connectTimeoutMs, () => controller.abort(deadlinePassed()));
    const isCurrent = (): boolean => this.#isInRace(attempt) && attempt.controller === controller;
    try {
      const link = await dial(attempt.address, signal);
      if (signal.aborted) {
        link.close();
        throw callerGaveUp(signal);
      }
      this.#endOthers(attempt);
      const peerId = await openSession(attempt.address, link, signal);
      if (isCurrent()) this.onConnected(peerId);
    } catch (error) {
      if (isCurrent()) this.#fail(attempt, error);
    } finally {
      cancelTimer();
    }
  }

  /**
   * Aborts the dials of all other addresses once a link has opened. Those addresses go back to waiting, and are dialled
   * again only if no session opens on the winner's link (TD5).
   */
  #endOthers(winner: Attempt): void {
    this.#winner = winner;
    const reason = new AspenError("conflict", "another address of the peer has answered");
    for (const attempt of this.#attempts.values()) {
      if (attempt === winner) continue;
      attempt.controller?.abort(reason);
      attempt.controller = undefined;
    }
  }

  #removeCaller(attempt: Attempt, error: AspenError): void {
    attempt.callers -= 1;
    if (attempt.callers === 0 && this.#isInRace(attempt)) this.#fail(attempt, error);
  }

  #fail(attempt: Attempt, error: unknown): void {
    this.#attempts.delete(attempt.address);
    if (this.#winner === attempt) this.#winner = undefined;
    attempt.outcome.reject(error);
    attempt.controller?.abort(error);
    this.#headStartEndsMs = Number.NEGATIVE_INFINITY;
    this.#startNext();
  }

  #isInRace(attempt: Attempt): boolean {
    return this.#attempts.get(attempt.address) === attempt;
  }
}
