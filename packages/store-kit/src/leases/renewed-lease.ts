/**
 * A lease that renews itself in the background. Its holder must stop relying on it before the cluster lets it expire,
 * even if no response arrives, so the lease measures its own age and ends early.
 *
 * AVL1  The lease counts as alive for at most two thirds of its time to live after the call of the last successful
 *       grant or renewal, by the monotonic clock and by the wall clock. The cluster starts counting later than that
 *       call.
 * AVL2  A lease that has ended stays ended, also if a renewal succeeds afterwards.
 * AVL3  The signal aborts before the revocation is sent.
 */
import type { CallOptions, KeyValueStore, LeaseId } from "@aspenjs/kv";
import { assertKnownOptions } from "@aspenjs/kv/internal";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { abandonedError, bindToContext, onAbort, sleep, waitFor } from "@aspenjs/runtime/internal";
import type { StoreEnvironment } from "../environment/environment.ts";
import { isClusterReplaced, isOutage, pauseMs } from "../environment/retries.ts";
import { publicClass, passThrough } from "../methods/method-table.ts";
import { withDetails } from "../pipeline/call.ts";
import { environmentOf, pin } from "../pipeline/keyspace.ts";
import type { Lease } from "./lease.ts";

/**
 * The lease is renewed six times per time to live, so that after a failed renewal half of that time is left to find a
 * new leader.
 */
const RENEWALS_PER_TTL = 6;
/** The longest interval between renewals, so that even the holder of a long lease soon learns that it was revoked. */
const RENEWAL_INTERVAL_MS_MAX = 10_000;
const CALL_DEADLINE_MS = 10_000;

/**
 * A point in time by both the monotonic and the wall clock, because the monotonic one stops while the machine is
 * suspended.
 */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export function now(clock: Clock): Moment {
  return { monotonicMs: clock.nowMs(), wallMs: clock.wallMs() };
}

export function elapsedMs(clock: Clock, since: Moment): number {
  return Math.max(clock.nowMs() - since.monotonicMs, clock.wallMs() - since.wallMs);
}

export interface Grant {
  readonly id: LeaseId;
  readonly ttlMs: number;
  readonly calledAt: Moment;
  /** Aborts when the client is about to close its connections. */
  readonly giveUp: AbortSignal;
  /** Called once, when the lease has ended and no longer needs its client. */
  readonly onSettled: () => void;
}

export class RenewedLease implements Lease {
  static {
    publicClass({ revoke: passThrough(1) }, this.prototype as Omit<RenewedLease, "end">);
  }

  readonly id: LeaseId;
  readonly ttlMs: number;
  readonly #store: KeyValueStore;
  readonly #environment: StoreEnvironment;
  readonly #clock: Clock;
  readonly #grant: Grant;
  readonly #alive = new AbortController();
  /**
   * Aborts the signal. Its listeners run in the async context that opened the lease, no matter which code ends the
   * lease.
   */
  readonly #abort = bindToContext((reason: AspenError) => this.#alive.abort(reason));
  #confirmedAt: Moment;
  #lastFailure: unknown;
  #cancelLossTimer: CancelTimer | undefined;
  #revocation: Promise<void> | undefined;

  constructor(store: KeyValueStore, grant: Grant) {
    this.id = grant.id;
    this.ttlMs = grant.ttlMs;
    this.#store = pin(store);
    this.#environment = environmentOf(store);
    this.#grant = grant;
    this.#confirmedAt = grant.calledAt;
    const { clock, epoch } = this.#environment;
    const kept = clock.still?.keepLease(this.id, clock, () => this.#renew());
    this.#clock = kept?.clock ?? clock;
    this.#watchForLoss();
    void this.#keepRenewing().finally(() => kept?.end());
    if (epoch === undefined) return;
    const ignoreEpoch = onAbort(epoch, () => void this.end(abandonedError(epoch)));
    onAbort(this.#alive.signal, ignoreEpoch);
  }

  get signal(): AbortSignal {
    this.#checkClocks();
    return this.#alive.signal;
  }

  get isAlive(): boolean {
    return !this.signal.aborted;
  }

  async revoke(options: CallOptions = {}): Promise<void> {
    assertKnownOptions(options, ["deadlineMs", "signal"], "lease.revoke()");
    const revocation = this.end(this.#error("not_found", "was revoked"));
    const waiting = { ...options, deadlineMs: options.deadlineMs ?? CALL_DEADLINE_MS };
    await waitFor(revocation, this.#environment.retryClock, waiting, `lease ${this.id} could not be revoked`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.revoke();
    } catch (error) {
      // The error is ignored, because the lease expires by itself, and throwing would hide an error of the `using`
      // block.
      if (!(error instanceof AspenError)) throw error;
    }
  }

  /**
   * Ends the lease locally at once, and resolves when the cluster has revoked it too. The caller need not wait for
   * that.
   */
  end(reason: AspenError): Promise<void> {
    if (this.#revocation !== undefined) return this.#revocation;
    this.#cancelLossTimer?.();
    // The revocation is sent only after the signal's listeners have run (AVL3). Its promise is stored before they run,
    // so that a listener that calls `revoke` finds it.
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#revocation = promise;
    this.#revocation.then(this.#grant.onSettled, this.#grant.onSettled);
    this.#abort(reason);
    resolve(this.#revokeOnCluster());
    return this.#revocation;
  }

  /** Shows in `console.log` whether the lease is alive. */
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return { id: this.id, ttlMs: this.ttlMs, isAlive: this.isAlive };
  }

  /**
   * Ends the lease if two thirds of its time to live have passed since the last successful renewal was sent (AVL1).
   * @returns how long the lease stays alive without another renewal
   */
  #checkClocks(): number {
    const leftMs = (this.ttlMs * 2) / 3 - elapsedMs(this.#clock, this.#confirmedAt);
    if (leftMs <= 0 && this.#revocation === undefined) {
      void this.end(this.#error("timeout", "could not be renewed in time", this.#lastFailure));
    }
    return leftMs;
  }

  #watchForLoss(): void {
    const leftMs = this.#checkClocks();
    if (this.#revocation !== undefined) return;
    // The delay is at least 1 ms, because a delay that is rounded down to 0 would never advance a virtual clock.
    const delayMs = Math.max(1, Math.floor(leftMs));
    this.#cancelLossTimer = this.#clock.setTimer(delayMs, () => this.#watchForLoss());
  }

  #renew(): Promise<unknown> {
    const { signal } = this.#alive;
    const deadlineMs = Math.ceil(Math.min(this.ttlMs / 3, CALL_DEADLINE_MS));
    // The renewal bypasses the order of calls, because the lease must not expire while its renewal waits for other
    // calls.
    return this.#store.keepLeaseAlive(this.id, withDetails({ deadlineMs, signal }, { access: "none" }));
  }

  async #keepRenewing(): Promise<void> {
    const clock = this.#clock;
    const { random } = this.#environment;
    const { signal } = this.#alive;
    const intervalMs = Math.min(this.ttlMs / RENEWALS_PER_TTL, RENEWAL_INTERVAL_MS_MAX);
    for (let failures = 0; ;) {
      const dueInMs = Math.max(0, intervalMs - elapsedMs(clock, this.#confirmedAt));
      await sleep(clock, failures === 0 ? dueInMs : Math.min(pauseMs(random, failures), intervalMs / 2), signal);
      if (!this.isAlive) return;
      const calledAt = now(clock);
      try {
        await this.#renew();
        // A lease that has ended stays ended, even if this renewal succeeded (AVL2).
        if (!this.isAlive) return;
        this.#confirmedAt = calledAt;
        this.#lastFailure = undefined;
        failures = 0;
      } catch (error) {
        if (AspenError.isCode(error, "not_found")) void this.end(this.#error("not_found", "has ended", error));
        // The ticket was rejected, for example because it has expired, and retrying would not change that.
        else if (AspenError.isCode(error, "unauthorized") || AspenError.isCode(error, "forbidden")) {
          void this.end(error);
        }
        this.#lastFailure = error;
        failures += 1;
      }
    }
  }

  /**
   * Revokes the lease, and retries throughout an outage. Waiting for it to expire is not enough, because a lease does
   * not age while the cluster has no leader.
   */
  async #revokeOnCluster(): Promise<void> {
    const { retryClock, random } = this.#environment;
    const signal = this.#grant.giveUp;
    for (let failures = 1; ; failures += 1) {
      try {
        await this.#store.write({ kind: "leaseRevoke", leaseId: this.id }, { signal });
        return;
      } catch (error) {
        // The cluster that granted the lease is gone. A copy of the lease in a backup expires by itself.
        if (isClusterReplaced(error)) return;
        if (signal.aborted || !isOutage(error)) throw error;
      }
      await sleep(retryClock, pauseMs(random, failures), signal);
    }
  }

  #error(code: "not_found" | "timeout", what: string, cause?: unknown): AspenError {
    const details = { leaseId: this.id };
    return new AspenError(code, `lease ${this.id} ${what}`, { details, retryable: false, cause });
  }
}
