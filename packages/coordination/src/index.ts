/**
 * Locks, elections, queues and other primitives with which programs coordinate through any `KeyValueStore`. This entry
 * loads no module of Node.js.
 * @packageDocumentation
 */
export type { CoordinationOptions } from "./context.ts";
export { coordinate, type ClientNamespace, type Coordination, type Primitives } from "./coordination.ts";
export type { Barrier, BarrierOptions } from "./holds/barrier.ts";
export type { Claimant, Claimants } from "./holds/claimants.ts";
export type { Election, Leader } from "./holds/election.ts";
export type { Hold } from "./holds/hold.ts";
export type { LockOptions } from "./holds/lock.ts";
export type { AcquireOptions, Semaphore, SemaphoreOptions } from "./holds/semaphore.ts";
export type { PartitionMember } from "./members/partition-member.ts";
export type { Partitions, PartitionsOptions } from "./members/partitions.ts";
export type { Registration, Service } from "./members/service.ts";
export type { BackgroundOptions } from "./report.ts";
export type { WaitOptions } from "./signals.ts";
export type {
  Counter,
  CounterBounds,
  CounterOptions,
  CounterState,
  Sequence,
  SequenceOptions,
} from "./numbers/counter.ts";
export type { RateLimit, RateLimitOptions, RateLimitResult, TakeOptions } from "./numbers/rate-limit.ts";
export type { JobError, JobHindrance, JobInfo, JobPage, JobState, JobStep, WorkerInfo } from "./queue/job-info.ts";
export type {
  AddedJob,
  AddOptions,
  Backoff,
  JobOptions,
  JobTarget,
  KeepOptions,
  Retention,
  RetryOptions,
} from "./queue/job-options.ts";
export type {
  AsJson,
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
} from "./queue/queue.ts";
export type { TopicSubscription } from "./topics/subscription.ts";
export type { Topic, TopicOptions } from "./topics/topic.ts";
export type { Transaction, TransactionPutOptions, TransactOptions } from "./transactions/transaction.ts";
