import { loadOnDemand } from "#platform/on-demand";
import { limits } from "@aspenjs/kv";
import { assertNoSurplus } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { keepUnproxied, onAbort } from "@aspenjs/runtime/internal";
import {
  AnySignal,
  assertFunction,
  assertInteger,
  assertOptions,
  bucketsOf,
  type Context,
  handlerGraceOf,
  retryFailedStarts,
  retryLoading,
  settledWithin,
  wholeMs,
} from "@aspenjs/store-kit/internal/primitives";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext, Worker, WorkOptions } from "../queue.ts";
import { callbacksOf, HOOKS } from "../worker-callbacks.ts";
import type { WorkerLoop } from "./worker-loop.ts";
import type { WorkerParts } from "./worker-parts.ts";

const CONCURRENCY_MAX = 10_000;
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/**
 * How long `close` waits until aborted jobs are back in the queue. In an outage the worker keeps trying until its lease
 * ends.
 */
const RETURN_WAIT_MS = 2_000;

/**
 * The default `burst` of a rate limit is the number of starts in this time, so that a high rate needs no write for each
 * start.
 */
const BURST_MS = 50;

/**
 * Matches the source text of a function that may read more arguments than its `length` says: one with a rest parameter, a
 * default value or `arguments`, or a bound function, whose text is hidden.
 */
const UNCOUNTED_PARAMETERS = /^[^)>]*(?:\.{3}|=[^>])|\barguments\b|\[native code\]/u;

export function startWorker<Job>(
  queue: QueueParts<Job>,
  handler: (job: Job, context: JobContext) => unknown,
  options: WorkOptions<Job> = {},
): Worker {
  assertFunction("the handler of work(handler, options)", handler);
  assertOptions(options, ["concurrency", "timeoutMs", "ttlMs", "rateLimit", ...HOOKS, "signal"]);
  const { concurrency = 1, rateLimit, signal } = options;
  assertInteger("the concurrency", concurrency, 1, CONCURRENCY_MAX);
  const timeoutMs =
    options.timeoutMs === undefined ? undefined : wholeMs("timeoutMs", options.timeoutMs, 1, TIMEOUT_MS_MAX);
  const ttlMs = wholeMs("ttlMs", options.ttlMs ?? queue.context.sharedLease.ttlMs, limits.leaseTtlMsMin);
  assertOptions(rateLimit, ["limit", "perMs", "burst"]);
  const rate =
    rateLimit &&
    bucketsOf(`${queue.keys.prefix}rate/`, {
      ...rateLimit,
      burst: rateLimit.burst ?? Math.ceil((rateLimit.limit * BURST_MS) / Math.max(BURST_MS, rateLimit.perMs)),
    });
  const callbacks = callbacksOf(queue, options);
  const takesOnlyJob = handler.length <= 1 && !UNCOUNTED_PARAMETERS.test(String(handler));
  return new QueueWorker({ queue, handler, takesOnlyJob, concurrency, timeoutMs, ttlMs, rate, ...callbacks }, signal);
}

class QueueWorker<Job> implements Worker {
  static {
    keepUnproxied(this.prototype);
  }

  readonly closed: Promise<void>;
  readonly #parts: WorkerParts<Job>;
  readonly #stopping = new AnySignal();
  readonly #closing = new AnySignal();
  readonly #abandoning = new AnySignal();
  /** Aborts all of the worker's calls to the store when the closing client's deadline has passed. */
  readonly #ending = new AnySignal();
  readonly #ended: Promise<void>;
  #loop: WorkerLoop<Job> | undefined;
  #unregister: () => void;
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: WorkerParts<Job>, signal: AbortSignal | undefined) {
    this.#parts = parts;
    const { context } = parts.queue;
    this.#unregister = this.#closeWith(context);
    const { environment } = context.keyspace;
    const stopFirst = (graceMs = handlerGraceOf(environment).durationMs) => this.#finishHandlers(graceMs);
    const leaveClient = environment.onClose(() => stopFirst(), "handlers");
    context.workers.add(stopFirst);
    const removeListener = onAbort(signal, () => this.#stopping.abort());
    this.#ended = this.#run().finally(() => {
      this.#unregister();
      leaveClient();
      context.workers.delete(stopFirst);
      removeListener();
    });
    this.closed = this.#ended.then(() => {
      if (this.#failure !== undefined) throw this.#failure.error;
    });
    // The rejection is marked as handled, because the failure has already been reported and an application need not
    // await `closed`.
    this.closed.catch(() => undefined);
  }

  async close(options?: { readonly timeoutMs?: number }): Promise<void> {
    assertOptions(options, ["timeoutMs"]);
    assertNoSurplus<typeof this.close>("close", 1, arguments);
    const timeoutMs =
      options?.timeoutMs === undefined ? undefined : wholeMs("timeoutMs", options.timeoutMs, 0, TIMEOUT_MS_MAX);
    this.#stopping.abort();
    if (timeoutMs === undefined) return this.#ended;
    const { retryClock } = this.#parts.queue.context;
    await settledWithin(retryClock, timeoutMs, this.#ended);
    this.#abandon();
    return settledWithin(retryClock, RETURN_WAIT_MS, this.#ended);
  }

  /**
   * Stops the worker because its client closes, and aborts the handlers that still run after this time. It resolves as
   * soon as the worker has no job, so an idle worker does not use up that time in an outage.
   */
  async #finishHandlers(graceMs: number): Promise<void> {
    this.#closing.abort();
    this.#stopping.abort();
    if (this.#loop !== undefined && graceMs > 0 && !this.#abandoning.signal.aborted) {
      await settledWithin(this.#parts.queue.context.retryClock, graceMs, this.#loop.untilWithoutJobs());
    }
    this.#abandon();
  }

  #abandon(): void {
    this.#abandoning.abort(new AspenError("shutting_down", "the worker was closed", { retryable: false }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #closeWith(context: Context): () => void {
    return context.onClose(async (deadline) => {
      if (context.isReplaced) return;
      onAbort(deadline, () => this.#ending.abort());
      await this.close({ timeoutMs: 0 });
    });
  }

  async #run(): Promise<void> {
    const stopping = this.#stopping.signal;
    let { queue } = this.#parts;
    for (;;) {
      try {
        await this.#runEpoch(queue);
      } catch (error) {
        if (!this.#closing.signal.aborted && !queue.context.closing.aborted && error !== stopping.reason) {
          this.#failure = { error };
          this.#parts.report(error);
        }
      }
      if (!queue.context.isReplaced || stopping.aborted) return;
      queue = queue.current;
      this.#unregister = this.#closeWith(queue.context);
    }
  }

  /** Works until the worker stops, or its cluster is replaced. The latter aborts the handlers, and records nothing. */
  async #runEpoch(queue: QueueParts<Job>): Promise<void> {
    const { report } = this.#parts;
    const { context } = queue;
    const stopping = this.#stopping.signal;
    const code = await retryLoading(context, stopping, report, loadOnDemand);
    const abandoning = new AnySignal(this.#abandoning.signal, context.epoch);
    const ending = new AnySignal(this.#ending.signal, context.epoch);
    const signals = { stopping, closing: this.#closing.signal, abandoning: abandoning.signal, ending: ending.signal };
    try {
      await retryFailedStarts(context, stopping, report, async () => {
        code.useScheduler(queue, this, report);
        try {
          this.#loop = new code.WorkerLoop({ ...this.#parts, queue }, signals);
          await this.#loop.run();
        } finally {
          await code.releaseScheduler(queue, this);
        }
      });
    } finally {
      abandoning.detach();
      ending.detach();
    }
  }
}
