import { outsideContext } from "@aspenjs/runtime/internal";
import type { Context } from "../../context.ts";
import { Trials } from "./trials.ts";
import type { WorkerLease } from "./worker-lease.ts";

/** Handlers that end at once share a turn of the event loop for this long. A turn costs more than such a handler. */
const SHARED_TURN_MS = 1;
/** Returns the pool of the client, which all its namespaces share. */
export function poolOf(context: Context): WorkerPool {
  return context.root.state.get(WorkerPool);
}

/** The workers of one client. They share an event loop and crash together. */
export class WorkerPool {
  readonly workers: Map<string, { readonly isStale: boolean; noteChange(revision: number): void }> = new Map();
  /** By their time to live. */
  readonly leases: Map<number, WorkerLease> = new Map();
  readonly trials: Trials;
  readonly #context: Context;
  readonly #starts: (() => void)[] = [];
  /** When this turn of the event loop has started its first handler. `undefined` if no further turn is planned. */
  #turnStartMs: number | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.trials = new Trials(context.retryClock);
  }

  get isStarting(): boolean {
    return this.#starts.length > 0;
  }

  /** Calls back when no other handler of this turn of the event loop computes, so that leases are renewed between them. */
  inTurn(start: () => void): void {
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
