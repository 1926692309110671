import type { LeaseId } from "@aspenjs/kv";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { outsideContext, sleep, unlessAborted } from "@aspenjs/runtime/internal";
import { elapsedMs, isOutage, type Moment, now } from "@aspenjs/store-kit/internal";
import { AnySignal, type Context, retryInOutage } from "@aspenjs/store-kit/internal/primitives";
import { isFull } from "../full-store.ts";

const RENEWALS_PER_TTL = 6;
const RENEWAL_INTERVAL_MS_MAX = 10_000;

/**
 * The lease that the workers of a client share. Unlike the lease of a lock, it is never given up because of the local
 * clock. That is safe because the store rejects the outcomes of a worker that has lost its jobs.
 */
export class WorkerLease {
  /**
   * One callback for each worker. It is called when the lease has ended, or with the error if the cluster rejects a
   * renewal.
   */
  readonly users: Set<(refusal?: unknown) => void> = new Set();
  id: LeaseId | undefined;
  readonly #context: Context;
  readonly #ttlMs: number;
  readonly #closing = new AnySignal();
  #granting: Promise<LeaseId> | undefined;
  #confirmed: { readonly clock: Clock; readonly calledAt: Moment; readonly tookMs: number } | undefined;
  #sleep: AnySignal | undefined;

  constructor(context: Context, ttlMs: number) {
    this.#context = context;
    this.#ttlMs = ttlMs;
  }

  /** Whether the lease was renewed recently enough to start a job. If not, a renewal starts now. */
  checkFresh(): boolean {
    if (this.#confirmed === undefined) return false;
    const { clock, calledAt, tookMs } = this.#confirmed;
    const thirdMs = this.#ttlMs / 3;
    const isFresh = elapsedMs(clock, calledAt) < thirdMs + Math.min(thirdMs, tookMs);
    if (!isFresh) this.#sleep?.abort();
    return isFresh;
  }

  async current(): Promise<LeaseId> {
    return (
      this.id ?? (this.#granting ??= outsideContext(() => this.#grant()).finally(() => (this.#granting = undefined)))
    );
  }

  noteEnded(id: LeaseId): void {
    if (this.id !== id) return;
    this.id = undefined;
    this.#sleep?.abort();
    for (const user of this.users) user();
  }

  async close(signal: AbortSignal): Promise<void> {
    this.#closing.abort();
    await unlessAborted(Promise.allSettled([this.#granting]), signal);
    const { id: leaseId } = this;
    if (leaseId === undefined) return;
    await retryInOutage(this.#context, signal, () =>
      this.#context.store.write({ kind: "leaseRevoke", leaseId }, { signal }),
    );
  }

  async #grant(): Promise<LeaseId> {
    const { leaseId } = await this.#confirm(this.#context.clock, () =>
      this.#context.store.write({ kind: "leaseGrant", ttlMs: this.#ttlMs }),
    );
    this.id = leaseId;
    this.#renew(leaseId).catch((error: unknown) => {
      if (AspenError.isCode(error, "not_found")) this.noteEnded(leaseId);
      else for (const user of this.users) user(error);
    });
    return leaseId;
  }

  async #renew(id: LeaseId): Promise<void> {
    const { clock: ownClock, store } = this.#context;
    const { signal } = this.#closing;
    const intervalMs = Math.min(this.#ttlMs / RENEWALS_PER_TTL, RENEWAL_INTERVAL_MS_MAX);
    const options = { deadlineMs: Math.ceil(2 * intervalMs), signal };
    const renew = (): Promise<unknown> => store.keepLeaseAlive(id, options);
    const kept = ownClock.still?.keepLease(id, ownClock, renew);
    const clock = kept?.clock ?? ownClock;
    // The time that a test's clock skips must not count towards the age of the lease's grant either.
    this.#confirmed &&= { ...this.#confirmed, clock };
    try {
      for (let waitMs = intervalMs; this.id === id;) {
        const sleeping = (this.#sleep = new AnySignal(signal));
        await sleep(clock, waitMs, sleeping.signal);
        sleeping.detach();
        if (signal.aborted) return;
        try {
          await this.#confirm(clock, renew);
          waitMs = Math.max(0, intervalMs - (this.#confirmed?.tookMs ?? 0));
        } catch (error) {
          if (!isOutage(error) && !isFull(error)) throw error;
          waitMs = intervalMs / 8;
        }
      }
    } finally {
      kept?.end();
    }
  }

  async #confirm<Value>(clock: Clock, call: () => Promise<Value>): Promise<Value> {
    const calledAt = now(clock);
    const value = await call();
    this.#confirmed = { clock, calledAt, tookMs: elapsedMs(clock, calledAt) };
    return value;
  }
}
