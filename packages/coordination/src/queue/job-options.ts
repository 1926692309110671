import type { WaitOptions } from "../signals.ts";

/** The wait before a retry. It doubles with each attempt, and up to a quarter is added at random. */
export interface Backoff {
  /** Before the second attempt. Default: 1,000. */
  readonly delayMs?: number;
  /** Default: one hour, or `delayMs` if that is longer. */
  readonly delayMsMax?: number;
}

/** How often a job is tried. The options of its producer come before those of the worker's queue. */
export interface RetryOptions {
  /** A crash of the worker counts as an attempt too. Default: 3. */
  readonly attempts?: number;
  readonly backoff?: Backoff;
}

/** The options of one job. */
export interface JobOptions extends RetryOptions, WaitOptions {
  /** While a job with this id waits or runs, no other is added. At most 256 bytes. Default: a new id. */
  readonly id?: string;
  /** With an `id`: the job is not added either while one with this id is kept as completed, cancelled or dead. */
  readonly once?: boolean;
  /** The job does not start before this much of the cluster's time has passed. A negative number means now. */
  readonly delayMs?: number;
  /** In place of `delayMs`: a date by the clocks of the cluster, or milliseconds since 1970. The past means now. */
  readonly runAt?: Date | number;
  /** Jobs with a higher number start first. From -1,000 to 1,000. Default: 0. */
  readonly priority?: number;
  /** The jobs of a group run one at a time, in the order in which they were added. At most 256 bytes. */
  readonly group?: string;
}

/** The options of `add`. */
export interface AddOptions extends JobOptions {
  /**
   * Replaces the job with the same `id`, if that has not started. One that has started stays with `waiting`, and is aborted and
   * replaced with `always`. With `next`, the new job runs after it; that excludes a `group`.
   */
  readonly replace?: "waiting" | "next" | "always";
}

/** Jobs are deleted when they exceed either bound, the oldest first. */
export interface Retention {
  readonly ageMs?: number;
  readonly count?: number;
}

/** Which jobs are kept after their end. A worker stores each bound with the queue, for all clients and for earlier jobs too. */
export interface KeepOptions {
  /** Also for cancelled jobs, which are counted apart. Default: none is kept. */
  readonly completed?: Retention;
  /** Default: all are kept. */
  readonly dead?: Retention;
}

/** The result of adding a job. */
export interface AddedJob {
  readonly id: string;
  /** `false` if a job with this id waits or runs already. */
  readonly isAdded: boolean;
}

/** A queue, as far as a producer needs it. */
export interface JobTarget<Job> {
  readonly name: string;
  add(job: Job, options?: JobOptions): Promise<AddedJob>;
}
