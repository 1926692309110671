import { outsideContext } from "@aspenjs/runtime/internal";
import type { Context } from "@aspenjs/store-kit/internal/primitives";
import { IsolatedRuns } from "./isolated-runs.ts";
import type { WorkerLease } from "./worker-lease.ts";

/**
 * For this long, handlers that end at once are started in the same turn of the event loop, because a new turn costs
 * more than such a handler.
 */
const SHARED_TURN_MS = 1;
/** Returns the pool of the client, which all its namespaces share. */
export function poolOf(context: Context): WorkerPool {
  return context.root.state.get(WorkerPool);
}

/** What the workers of one client share, because they run on one event loop and crash together. */
export class WorkerPool {
  readonly workers: Map<string, { readonly isStale: boolean; noteChange(revision: number): void }> = new Map();
  /** The leases of the workers, by their time to live. Workers with the same `ttlMs` share one. */
  readonly leases: Map<number, WorkerLease> = new Map();
  readonly isolatedRuns: IsolatedRuns;
  /** An estimate of the memory of the jobs that sleep in these workers. */
  suspendedBytes = 0;
  /** The prefixes of the queues with a handler that was left in a wait, and so never frees what it holds. */
  readonly withLeftHandlers: Set<string> = new Set();
  readonly #context: Context;
  readonly #starts: (() => void)[] = [];
  /**
   * When the current turn of the event loop started its first handler, or `undefined` if no further turn is scheduled.
   */
  #turnStartMs: number | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.isolatedRuns = new IsolatedRuns(context.retryClock);
  }

  get isStarting(): boolean {
    return this.#starts.length > 0;
  }

  /**
   * Queues the start of a handler. Handlers start in separate turns of the event loop, so that leases can be renewed
   * between handlers that compute for long.
   */
  scheduleStart(start: () => void): void {
    this.#starts.push(start);
    if (this.#turnStartMs === undefined) outsideContext(this.#nextTurn);
  }

  noteHandlerEnded(): void {
    const startMs = this.#turnStartMs;
    if (startMs !== undefined && this.#context.retryClock.nowMs() < startMs + SHARED_TURN_MS) this.#starts.shift()?.();
  }

  readonly #nextTurn = (): void => {
    const { retryClock } = this.#context;
    const start = this.#starts.shift();
    this.#turnStartMs = start && retryClock.nowMs();
    if (start === undefined) return;
    retryClock.defer(this.#nextTurn);
    start();
  };
}
