/** A job that waits for its group is `waiting`. One that waits for a retry or the end of a snooze is `delayed`. */
export type JobState = "waiting" | "delayed" | "active" | "completed" | "cancelled" | "dead";

export const JOB_STATES: readonly JobState[] = ["waiting", "delayed", "active", "completed", "cancelled", "dead"];

/** What is stored of an error. Long texts are cut. It is a JSON value. */
export type JobError = {
  readonly name: string;
  readonly message: string;
  readonly stack?: string;
  readonly code?: string;
  readonly cause?: JobError;
  /** Those of an `AggregateError`. */
  readonly errors?: readonly JobError[];
};

/** Why a job does not run at the moment. Times are milliseconds since 1970. */
export type JobHindrance =
  /** `busy`: workers take the jobs before it first. `trial`: it was in two crashes, and waits to run apart from others that were. */
  | { readonly kind: "paused" | "noWorker" | "busy" | "trial" }
  /** `snooze` includes `sleep`. With `rateLimit`, the time is that of the next start of any job of the queue. */
  | { readonly kind: "delay" | "backoff" | "snooze" | "rateLimit"; readonly untilMs: number }
  /** The id is that of the job before it in its group. In a queue with more than 2,000 ids, it may be unknown. */
  | { readonly kind: "group"; readonly id: string | undefined };

/** A step that a job has finished. */
export interface JobStep {
  readonly name: string;
  /** Left out if it is large. */
  readonly result: unknown;
}

/** A job at one moment. Times are milliseconds since 1970, by the clocks of its producer and its workers. */
export interface JobInfo<Job = unknown, Result = unknown> {
  readonly id: string;
  readonly state: JobState;
  /** `undefined` if the queue's codec cannot read it. */
  readonly job: Job | undefined;
  readonly priority: number;
  readonly group: string | undefined;
  /** Those that are used up or under way. A run that ends with a snooze or a deploy does not count. */
  readonly attempts: number;
  readonly addedAtMs: number;
  /** Only while it is waiting or delayed. */
  readonly dueAtMs: number | undefined;
  /** When the last attempt started. A running job has it after its first progress, or after 100 ms with `keep.completed`. */
  readonly startedAtMs: number | undefined;
  readonly endedAtMs: number | undefined;
  readonly progress: unknown;
  /** The error of the last failed attempt. A completed job has one only if its result could not be stored. */
  readonly error: JobError | undefined;
  readonly result: Result | undefined;
  /** The id of the worker, while the job is active. */
  readonly worker: string | undefined;
  /** Only from `get`, for a job that has not ended and does not run. */
  readonly waitsFor?: JobHindrance | undefined;
  /** Only from `get`, for a job that has stored steps. They are deleted when it is completed or cancelled. */
  readonly steps?: readonly JobStep[] | undefined;
}

/** Jobs of one state. A job that changes its state between two pages may be missed or listed twice. */
export interface JobPage<Job = unknown, Result = unknown> {
  readonly jobs: JobInfo<Job, Result>[];
  /** `after` for the next page; `undefined` on the last. */
  readonly next: string | undefined;
}

/** A worker that is alive. */
export interface WorkerInfo {
  readonly id: string;
  readonly label: string;
  /** Its machine and process. A page and release 0.3.0 give neither. */
  readonly host?: string;
  readonly pid?: number;
  readonly concurrency: number;
  /** Jobs and failed attempts since its start, up to a second old. */
  readonly completed: number;
  readonly failed: number;
}
