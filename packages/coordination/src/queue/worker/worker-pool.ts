import { TIMER_MS_MAX } from "@aspenjs/runtime/internal";
import type { Context } from "../../context.ts";
import { settledWithin } from "../../signals.ts";
import type { WorkerLease } from "./worker-lease.ts";

/** In leases: how long a suspect in its last attempt keeps the other suspects waiting. */
const LAST_TRIAL_TTLS = 60;
/** By the lease, which the namespaces of a client share. */
const POOLS = new WeakMap<Context["sharedLease"], WorkerPool>();

export function poolOf(context: Context): WorkerPool {
  const pool = POOLS.get(context.sharedLease) ?? new WorkerPool(context);
  POOLS.set(context.sharedLease, pool);
  return pool;
}

/** The workers of one client. They share an event loop and crash together, so their handlers start in one line. */
export class WorkerPool {
  readonly workers: Map<string, { readonly isStale: boolean; noteChange(revision: number): void }> = new Map();
  /** By their time to live. */
  readonly leases: Map<number, WorkerLease> = new Map();
  /** While a suspect begins its last attempt, other handlers wait for this. */
  quiet: Promise<void> | undefined;
  readonly #context: Context;
  readonly #starts: (() => void)[] = [];
  readonly #trials = new Set<Promise<void>>();
  #isTurnUsed = false;
  #nextTrial = Promise.resolve();
  #handlerCount = 0;
  #onIdle: (() => void) | undefined;
  #hasNewHandlers = false;

  constructor(context: Context) {
    this.#context = context;
  }

  get isStarting(): boolean {
    return this.#starts.length > 0;
  }

  /** Calls back in a turn of the event loop of its own, so that leases are renewed between handlers that compute. */
  inTurn(start: () => void): void {
    this.#starts.push(start);
    if (!this.#isTurnUsed) this.#nextTurn();
  }

  readonly #nextTurn = (): void => {
    const start = this.#starts.shift();
    this.#isTurnUsed = start !== undefined;
    if (start === undefined) return;
    this.#context.retryClock.defer(this.#nextTurn);
    start();
  };

  noteHandler(change: 1 | -1): void {
    this.#handlerCount += change;
    if (change === 1 && this.quiet === undefined) this.#hasNewHandlers = true;
    if (this.#handlerCount === 0) this.#onIdle?.();
  }

  /**
   * Resolves when a job that has come back from a crash may start. All waits are bounded, because a job may run for ever, or
   * wait for another.
   * @param settled resolves when the worker is done with the job
   */
  async untilTrial(settled: Promise<void>, ttlMs: number, isLast: boolean): Promise<void> {
    const within = (ttls: number, other: Promise<unknown> = settled): Promise<void> =>
      settledWithin(this.#context.retryClock, Math.min(TIMER_MS_MAX, ttls * ttlMs), Promise.race([settled, other]));
    const [before, over, quiet] = [this.#nextTrial, Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    this.#nextTrial = over.promise;
    await before;
    if (isLast) {
      await within(LAST_TRIAL_TTLS, Promise.all(this.#trials));
      // The handlers that have waited for the last suspect go first.
      await new Promise<void>((resolve) => this.inTurn(resolve));
      this.quiet = quiet.promise;
      if (this.#hasNewHandlers && this.#handlerCount > 0) {
        await within(1, new Promise<void>((resolve) => (this.#onIdle = resolve)));
      }
      this.#hasNewHandlers = false;
      void within(1).then(() => {
        this.quiet = undefined;
        quiet.resolve();
      });
    }
    const trial = within(LAST_TRIAL_TTLS).then(() => void this.#trials.delete(trial));
    this.#trials.add(trial);
    over.resolve(isLast ? trial : within(1));
  }
}
