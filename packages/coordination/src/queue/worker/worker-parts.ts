import type { Buckets } from "../../numbers/rate-limit.ts";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext, JobFailure, WorkOptions } from "../queue.ts";

export type Hooks<Job> = Pick<WorkOptions<Job>, "onStart" | "onComplete" | "onFail" | "onError">;

/** The checked arguments of `work`. */
export interface WorkerParts<Job> {
  readonly queue: QueueParts<Job>;
  readonly handler: (job: Job, context: JobContext) => unknown;
  /** Runs a function in the asynchronous context of the call of `work`. Workers of a client start each other's jobs. */
  readonly inContext: <Result>(run: () => Result) => Result;
  readonly concurrency: number;
  readonly timeoutMs: number | undefined;
  readonly ttlMs: number;
  readonly rate: Buckets | undefined;
  /** They never throw. */
  readonly hooks: Hooks<Job>;
  readonly report: (error: unknown, failure?: JobFailure) => void;
}

/** The stages in which a worker ends. */
export interface WorkerSignals {
  /** Take no more jobs, and end when those that run have ended. */
  readonly stopping: AbortSignal;
  /** The reason for that is that the client closes. */
  readonly closing: AbortSignal;
  /** Aborts when the worker must abort its handlers and put their jobs back in the queue. */
  readonly abandoning: AbortSignal;
  /** End at once. */
  readonly ending: AbortSignal;
}
