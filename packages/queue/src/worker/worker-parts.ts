import type { Buckets } from "@aspenjs/store-kit/internal/primitives";
import type { QueueParts } from "../queue-parts.ts";
import type { JobContext } from "../queue.ts";
import type { Callbacks } from "../worker-callbacks.ts";

/** The checked arguments of `work`. */
export interface WorkerParts<Job> extends Callbacks<Job> {
  readonly queue: QueueParts<Job>;
  readonly handler: (job: Job, context: JobContext) => unknown;
  /** Whether the handler has no way to reach its second argument. */
  readonly takesOnlyJob: boolean;
  readonly concurrency: number;
  readonly timeoutMs: number | undefined;
  readonly ttlMs: number;
  readonly rate: Buckets | undefined;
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
