/**
 * Locks, elections, queues and other primitives with which applications coordinate through any `KeyValueStore`. This entry
 * loads no module of Node.js.
 * @packageDocumentation
 */
export type { CoordinationOptions, JsonInput, RateLimitOptions, WaitOptions } from "@aspenjs/store-kit";
export type {
  AddedJob,
  AddOptions,
  AsJson,
  Backoff,
  DeadJob,
  DeadLetters,
  IntervalOptions,
  JobContext,
  JobError,
  JobFailure,
  JobHindrance,
  JobInfo,
  JobOptions,
  JobPage,
  JobState,
  JobStep,
  JobTarget,
  KeepOptions,
  Queue,
  QueueCounts,
  QueueOptions,
  Retention,
  RetryOptions,
  Schedule,
  ScheduleOptions,
  Transaction,
  TransactionPutOptions,
  TransactOptions,
  Worker,
  WorkerInfo,
  WorkOptions,
} from "@aspenjs/queue";
export { type ClientNamespace, coordinate, type Coordination, type Primitives } from "./coordination.ts";
export type { Barrier, BarrierOptions } from "./locks/barrier.ts";
export type { Claimant, Claimants } from "./locks/claimants.ts";
export type { Election, Leader } from "./locks/election.ts";
export type { Hold } from "./locks/lock-handle.ts";
export type { LockOptions } from "./locks/lock.ts";
export type { AcquireOptions, Semaphore, SemaphoreOptions } from "./locks/semaphore.ts";
export type { PartitionMember } from "./members/partition-member.ts";
export type { Partitions, PartitionsOptions } from "./members/partitions.ts";
export type { Registration, Service } from "./members/service.ts";
export type { BackgroundOptions } from "./report.ts";
export type {
  Counter,
  CounterBounds,
  CounterOptions,
  CounterState,
  Sequence,
  SequenceOptions,
} from "./numbers/counter.ts";
export type { RateLimit, RateLimitResult, TakeOptions } from "./numbers/rate-limit.ts";
export type { TopicSubscription } from "./topics/subscription.ts";
export type { Topic, TopicOptions } from "./topics/topic.ts";
