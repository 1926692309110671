/** Job queues, and the transactions that add jobs, on any `KeyValueStore`. */
export type { Backoff } from "@aspenjs/steps";
export type { AsJson, CoordinationOptions, JsonInput, RateLimitOptions, WaitOptions } from "@aspenjs/store-kit";
export { createQueues, type Queues } from "./queues.ts";
export type { JobError, JobHindrance, JobInfo, JobPage, JobState, JobStep, WorkerInfo } from "./job-info.ts";
export type {
  AddedJob,
  AddOptions,
  JobOptions,
  JobTarget,
  KeepOptions,
  Retention,
  RetryOptions,
} from "./job-options.ts";
export type {
  DeadJob,
  DeadLetters,
  IntervalOptions,
  JobContext,
  JobFailure,
  Queue,
  QueueCounts,
  QueueOptions,
  Schedule,
  ScheduleOptions,
  Worker,
  WorkOptions,
} from "./queue.ts";
export type { Transaction, TransactionPutOptions, TransactOptions } from "./transactions/transaction.ts";
