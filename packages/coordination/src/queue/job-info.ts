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

/** A job at one moment. Times are milliseconds since 1970, by the clocks of its producer and its workers. */
export interface JobInfo<Job = unknown, Result = unknown> {
  readonly id: string;
  readonly state: JobState;
  /** `undefined` if the queue's codec cannot read it. */
  readonly job: Job | undefined;
  readonly priority: number;
  readonly group: string | undefined;
  /** Those that have started. */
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
