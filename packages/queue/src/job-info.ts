/**
 * The state of a job. A job that waits for earlier jobs of its group, or for the job with its id, is `waiting`. A job
 * that waits for a retry or for the end of a snooze is `delayed`.
 *
 * `queue.get`, `queue.list` and `queue.count` use the caller's wall clock to decide whether a delay is over.
 * Workers use the cluster's clock, which skips the cluster's downtime if `isClockUnreliable` is set.
 * After such a downtime, these calls can report a job as `waiting` before a worker may start it.
 */
export type JobState = "waiting" | "delayed" | "active" | "completed" | "cancelled" | "dead";

export const JOB_STATES: readonly JobState[] = ["waiting", "delayed", "active", "completed", "cancelled", "dead"];

/** The form in which an error is stored with a job. It is a JSON value, and long texts are cut. */
export type JobError = {
  readonly name: string;
  readonly message: string;
  readonly stack?: string;
  readonly code?: string;
  readonly cause?: JobError;
  /** The inner errors of an `AggregateError`. */
  readonly errors?: readonly JobError[];
};

/** Why a job does not run at the moment. Times are milliseconds since 1970. */
export type JobHindrance =
  /**
   * `busy` means that workers take other jobs first. `trial` means that the job was running in two crashes of workers,
   * and waits to run apart from other such jobs.
   */
  | { readonly kind: "paused" | "noWorker" | "busy" | "trial" }
  /**
   * The job waits until `untilMs`. `snooze` includes `sleep`, and `backoff` that of a step. With `rateLimit`, the time is
   * that of the next start of any job of the queue.
   */
  | { readonly kind: "delay" | "backoff" | "snooze" | "rateLimit"; readonly untilMs: number }
  /**
   * The job waits for the job with this id, which is before it in its group. In a queue with more than 2,000 ids, the
   * id may be unknown.
   */
  | { readonly kind: "group"; readonly id: string | undefined };

/** A step that a job has finished. */
export interface JobStep {
  readonly name: string;
  /** The stored result of the step. It is left out if it is large. */
  readonly result: unknown;
}

/** A job at one moment. Times are milliseconds since 1970, by the clocks of its producer and its workers. */
export interface JobInfo<Job = unknown, Result = unknown> {
  readonly id: string;
  readonly state: JobState;
  /** The job's data, or `undefined` if the queue's codec cannot read it. */
  readonly job: Job | undefined;
  readonly priority: number;
  readonly group: string | undefined;
  /** The number of attempts that are used up or under way. A run that ends with a snooze or a deploy does not count. */
  readonly attempts: number;
  readonly addedAtMs: number;
  /** When the job may start. It is set only while the job is waiting or delayed. */
  readonly dueAtMs: number | undefined;
  /**
   * When the last attempt started. For a running job it is known after the first call of `progress`, or after 100 ms if
   * the queue has `keep.completed`.
   */
  readonly startedAtMs: number | undefined;
  readonly endedAtMs: number | undefined;
  readonly progress: unknown;
  /** The error of the last failed attempt. A completed job has one only if its result could not be stored. */
  readonly error: JobError | undefined;
  readonly result: Result | undefined;
  /** The id of the worker, while the job is active. */
  readonly worker: string | undefined;
  /** Why a job that has not ended does not run. `list` reports it only for delayed jobs. */
  readonly waitsFor?: JobHindrance | undefined;
  /** The sleeps that a delayed or active job is in, if there are any: the ten that end first, in that order. */
  readonly sleeps?: readonly { readonly name: string; readonly untilMs: number }[] | undefined;
  /**
   * The steps that the job has finished. Only `get` reports them. They are deleted when the job is completed or
   * cancelled.
   */
  readonly steps?: readonly JobStep[] | undefined;
  /** The job that `replace: "next"` has added to run after this one, with the same id. Only `get` reports it. */
  readonly successor?: JobInfo<Job, Result> | undefined;
}

/** Jobs of one state. A job that changes its state between two pages may be missed or listed twice. */
export interface JobPage<Job = unknown, Result = unknown> {
  readonly jobs: JobInfo<Job, Result>[];
  /** The value to pass as `after` to get the next page, or `undefined` on the last page. */
  readonly next: string | undefined;
}

/** A worker that is alive. */
export interface WorkerInfo {
  readonly id: string;
  readonly label: string;
  /** The worker's host name and process id. Both are missing if the worker does not report them, as in a web page. */
  readonly host?: string;
  readonly pid?: number;
  readonly concurrency: number;
  /**
   * How many jobs the worker has completed and how many attempts have failed since its start. Both are up to a second
   * old.
   */
  readonly completed: number;
  readonly failed: number;
}
