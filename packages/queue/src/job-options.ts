import type { Backoff } from "@aspenjs/steps";
import type { WaitOptions } from "@aspenjs/store-kit";

/**
 * How often a job is tried. The options with which it was added take precedence over those of the worker's queue
 * object.
 */
export interface RetryOptions {
  /** The most attempts that the job gets. A crash of the worker counts as an attempt too. Default: 3. */
  readonly attempts?: number;
  readonly backoff?: Backoff;
}

/** The options of one job. */
export interface JobOptions extends RetryOptions, WaitOptions {
  /** While a job with this id waits or runs, no other is added. At most 256 bytes. Default: a new id. */
  readonly id?: string;
  /**
   * With an `id`, the job is not added either while an earlier job with this id is kept as completed, cancelled or
   * dead. A queue that keeps no completed jobs rejects this option.
   */
  readonly once?: boolean;
  /** The job does not start before this much of the cluster's time has passed. A negative number means now. */
  readonly delayMs?: number;
  /**
   * When the job may start, in place of `delayMs`: a date or milliseconds since 1970, by the clocks of the cluster. A
   * time in the past means now.
   */
  readonly runAt?: Date | number;
  /** Jobs with a higher number start first. From -1,000 to 1,000. Default: 0. */
  readonly priority?: number;
  /** The jobs of a group run one at a time, in the order in which they were added. At most 256 bytes. */
  readonly group?: string;
}

/** The options of `add`. */
export interface AddOptions extends JobOptions {
  /**
   * Replaces the job with the same `id` if that has not started. If it has, `waiting` leaves it alone and adds nothing,
   * `always` aborts and replaces it, and `next` runs the new job after it. `next` cannot be combined with a `group`.
   */
  readonly replace?: "waiting" | "next" | "always";
}

/** Jobs are deleted when they exceed either bound, the oldest first. */
export interface Retention {
  readonly ageMs?: number;
  readonly count?: number;
}

/**
 * Which jobs are kept after they have ended. A worker stores these limits with the queue, so they apply to all clients,
 * and also to jobs that have ended earlier.
 */
export interface KeepOptions {
  /**
   * The limits for completed jobs. They also apply to cancelled jobs, which are counted separately. Default: none is
   * kept.
   */
  readonly completed?: Retention;
  /** The limits for dead jobs, which have used up their attempts. Default: all are kept. */
  readonly dead?: Retention;
}

/** The result of adding a job. */
export interface AddedJob {
  readonly id: string;
  /** `false` if a job with this id waits or runs already. */
  readonly isAdded: boolean;
}

/** The part of a queue that is needed to add jobs. */
export interface JobTarget<Job> {
  readonly name: string;
  add(job: Job, options?: JobOptions): Promise<AddedJob>;
}
