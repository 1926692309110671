import type { Buckets } from "@aspenjs/coordination-core/internal";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext, JobFailure, WorkOptions } from "../queue.ts";

export type Hooks<Job> = Pick<WorkOptions<Job>, "onStart" | "onEnd" | "onComplete" | "onFail" | "onError">;

/** The checked arguments of `work`. */
export interface WorkerParts<Job> {
  readonly queue: QueueParts<Job>;
  readonly handler: (job: Job, context: JobContext) => unknown;
  /** Whether the handler has no way to reach its second argument. */
  readonly takesOnlyJob: boolean;
  /**
   * Runs a function in the asynchronous context in which `work` was called. That is needed because the workers of a
   * client share one queue of handler starts, so one worker's code may start another's handler.
   */
  readonly inContext: <Result>(run: () => Result) => Result;
  readonly concurrency: number;
  readonly timeoutMs: number | undefined;
  readonly ttlMs: number;
  readonly rate: Buckets | undefined;
  /** The user's hooks, wrapped so that they never throw. */
  readonly hooks: Hooks<Job>;
  readonly report: (error: unknown, failure?: JobFailure, traceId?: string) => void;
}

/** The stages in which a worker ends. */
export interface WorkerSignals {
  /** Aborts when the worker must take no more jobs. It then ends when the running ones have ended. */
  readonly stopping: AbortSignal;
  /** Aborts when the worker stops because its client is closing. */
  readonly closing: AbortSignal;
  /** Aborts when the worker must abort its handlers and put their jobs back in the queue. */
  readonly abandoning: AbortSignal;
  /** Aborts when the worker must end at once, without waiting for the store. */
  readonly ending: AbortSignal;
}
