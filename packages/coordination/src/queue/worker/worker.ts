import { AspenError } from "@aspenjs/runtime";
import { assertFunction, assertInteger, assertOptions } from "../../arguments.ts";
import { backOff, isFull, isOutage, waitForSpace } from "../../retry.ts";
import { AnySignal, onAbort, settledWithin } from "../../signals.ts";
import { messageOf, warnOf } from "../problems.ts";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext, JobFailure, Worker, WorkOptions } from "../queue.ts";
import { releaseScheduler, useScheduler } from "../schedules/scheduler.ts";
import type { WorkerParts } from "./attempt.ts";
import { rescueJobs } from "./rescue.ts";
import { Shift } from "./shift.ts";

const CONCURRENCY_MAX = 10_000;
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/** Half of the time that a closing client waits, so that the other half is left to return the jobs. */
const CLIENT_CLOSE_GRACE_MS = 1_000;
/** How long `close` waits for the return of aborted jobs. In an outage the return goes on, until the lease ends. */
const RETURN_WAIT_MS = 2_000;

export function startWorker<Job>(
  queue: QueueParts<Job>,
  handler: (job: Job, context: JobContext) => unknown,
  options: WorkOptions = {},
): Worker {
  assertFunction("the handler of work(handler, options)", handler);
  assertOptions(options, ["concurrency", "timeoutMs", "onError", "signal"]);
  const { concurrency = 1, timeoutMs, signal } = options;
  assertInteger("the concurrency", concurrency, 1, CONCURRENCY_MAX);
  if (timeoutMs !== undefined) assertInteger("timeoutMs", timeoutMs, 1, TIMEOUT_MS_MAX);
  if (options.onError !== undefined) assertFunction("onError", options.onError);
  const report = reporter(queue.name, options.onError);
  return new QueueWorker({ queue, handler, concurrency, timeoutMs, report }, signal);
}

function reporter(name: string, onError: WorkOptions["onError"]): (error: unknown, failure?: JobFailure) => void {
  const onThrown = (thrown: unknown): void => warnOf(name, "onError has thrown", thrown);
  return (error, failure) => {
    if (onError !== undefined) {
      new Promise((resolve) =>
        resolve(onError(error instanceof Error ? error : new Error(messageOf(error), { cause: error }), failure)),
      ).catch(onThrown);
    } else if (failure === undefined) warnOf(name, "a worker or a schedule has stopped", error);
    else {
      const { id, attempt, isDead } = failure;
      warnOf(name, `job ${JSON.stringify(id)} has failed in attempt ${attempt}${isDead ? " and is dead" : ""}`, error);
    }
  };
}

/** Works one shift after the other: a new one starts when the lease of the last is lost. */
class QueueWorker<Job> implements Worker {
  readonly closed: Promise<void>;
  readonly #parts: WorkerParts<Job>;
  readonly #stopping = new AnySignal();
  readonly #abandoning = new AnySignal();
  /** Ends all calls: the client waits no longer, or the cluster refuses the worker. */
  readonly #ending = new AnySignal();
  readonly #ended: Promise<void>;
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: WorkerParts<Job>, signal: AbortSignal | undefined) {
    this.#parts = parts;
    const unregister = parts.queue.context.onClose((deadline) => {
      onAbort(deadline, () => this.#ending.abort());
      return this.close({ timeoutMs: CLIENT_CLOSE_GRACE_MS });
    });
    const removeListener = onAbort(signal, () => this.#stopping.abort());
    this.#ended = this.#run().finally(() => {
      unregister();
      removeListener();
    });
    this.closed = this.#ended.then(() => {
      if (this.#failure !== undefined) throw this.#failure.error;
    });
    // `report` has told of the failure, so a program need not wait for this promise.
    this.closed.catch(() => undefined);
  }

  async close(options?: { readonly timeoutMs?: number }): Promise<void> {
    assertOptions(options, ["timeoutMs"]);
    const timeoutMs = options?.timeoutMs;
    if (timeoutMs !== undefined) assertInteger("timeoutMs", timeoutMs, 0, TIMEOUT_MS_MAX);
    this.#stopping.abort();
    if (timeoutMs !== undefined) {
      await settledWithin(this.#parts.queue.context.retryClock, timeoutMs, this.#ended);
      this.#abandoning.abort(new AspenError("shutting_down", "the worker was closed", { retryable: false }));
      return settledWithin(this.#parts.queue.context.retryClock, RETURN_WAIT_MS, this.#ended);
    }
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { queue, report } = this.#parts;
    const stopping = this.#stopping.signal;
    const signals = { stopping, abandoning: this.#abandoning.signal, ending: this.#ending.signal };
    useScheduler(queue, this, report);
    const rescuing = rescueJobs(queue, stopping).catch((error: unknown) => stopping.aborted || this.#fail(error));
    for (let failureCount = 0; !stopping.aborted;) {
      try {
        await new Shift(this.#parts, signals).run();
        failureCount = 0;
      } catch (error) {
        // `not_found` is about a lease that has ended.
        if (isOutage(error) || AspenError.isCode(error, "not_found")) {
          await backOff(queue.context, failureCount++, stopping);
        } else if (isFull(error)) {
          if (failureCount++ === 0 && !stopping.aborted) report(error);
          await waitForSpace(queue.context, stopping);
        } else this.#fail(error);
      }
    }
    await Promise.all([rescuing, releaseScheduler(queue, this)]);
  }

  #fail(error: unknown): void {
    if (this.#failure === undefined && !this.#parts.queue.context.closing.aborted) {
      this.#failure = { error };
      this.#parts.report(error);
    }
    this.#stopping.abort();
  }
}
