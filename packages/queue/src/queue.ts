import type { AsJson, Codec, RateLimitOptions, WaitOptions } from "@aspenjs/store-kit";
import type { Transaction } from "./transactions/transaction.ts";
import type { JobError, JobHindrance, JobInfo, JobPage, JobState, WorkerInfo } from "./job-info.ts";
import type { AddedJob, AddOptions, JobOptions, JobTarget, KeepOptions, RetryOptions } from "./job-options.ts";

/** A result as it comes back from JSON. `infer` keeps a queue with a known result assignable to `Queue<unknown, unknown>`. */
export type StoredResult<Result> = [Result] extends [infer Known] ? AsJson<Known> : never;

/** What a handler gets besides the job. */
export interface JobContext {
  /**
   * A generated id belongs to this job alone, and stays the same when the job runs again, also after a restore. So it can
   * be an idempotency key.
   */
  readonly id: string;
  /** The number of this attempt, starting at 1. */
  readonly attempt: number;
  readonly isLastAttempt: boolean;
  /** When the job was added, in milliseconds since 1970 by the producer's clock. */
  readonly addedAtMs: number;
  readonly group: string | undefined;
  /** For the job of a schedule: the time of its occurrence, in milliseconds since 1970. */
  readonly scheduledAtMs: number | undefined;
  /** Aborts when the attempt is over: it has timed out, or the job was cancelled or taken by another worker. */
  readonly signal: AbortSignal;
  /**
   * A transaction whose changes commit together with the end of the job, exactly once. After a conflict the handler
   * runs again. No step begins after a read through it, so read after the last step.
   */
  readonly tx: Transaction;
  /**
   * Calls the function and stores its result as JSON. Later runs of the job get that result instead of a call. Each
   * step of a job needs its own name. Use `tx` only outside of steps. A failure after which another step has begun is
   * final: no retry of the job repeats it.
   *
   * With `options`, the step is retried by itself, which uses no attempt of the job. What they leave out comes from the
   * job's options. If the handler throws the error of the step's last attempt, the job is dead.
   *
   * With `timeoutMs`, each attempt fails after that time, and the function gets a `signal` that aborts then. Without
   * that option, it gets no argument.
   */
  readonly step: <Value>(
    name: string,
    run: (() => Value) | ((...attempt: { readonly signal: AbortSignal }[]) => Value),
    options?: RetryOptions & { readonly timeoutMs?: number },
  ) => Promise<AsJson<Awaited<Value>>>;
  /**
   * A timer that outlasts the process. It resolves after this many milliseconds, at this date, or when it is woken. After
   * a sleep of over a minute, or a restart, the handler runs again from its first line. Put other asynchronous work that
   * runs beside a sleep into a step.
   */
  readonly sleep: (name: string, until: number | Date) => Promise<void>;
  /** Stores a JSON value of up to 4 KiB, which `get` shows. It need not be awaited. */
  readonly progress: (value: unknown) => Promise<void>;
  /**
   * Ends this run by throwing, and runs the job again after this many milliseconds or at this date. It uses no attempt,
   * and discards the changes of `tx`.
   */
  readonly snooze: (until: number | Date) => never;
  /** Throws, and makes the job a dead letter without a retry. The steps in `catch` and `finally` still run. */
  readonly fail: (error: unknown) => never;
}

/** The options of a queue, for all jobs that are added or handled through this object. */
export interface QueueOptions<Job, Input = never> extends RetryOptions {
  /** Converts jobs to bytes and back. Default: JSON. */
  readonly codec?: Codec<Job, Input>;
  readonly keep?: KeepOptions;
}

/** Which job has failed, and whether it will be tried again. */
export interface JobFailure {
  readonly id: string;
  readonly attempt: number;
  readonly isDead: boolean;
  /** The name of the step, if that has failed and is retried by itself. `attempt` then counts the step's attempts. */
  readonly step?: string;
}

/** The options of a worker. Its signal closes it, as `close()` does. */
export interface WorkOptions<Job = unknown, Result = unknown> extends Pick<WaitOptions, "signal"> {
  /** How many jobs the worker runs at once, up to 10,000. Default: 1. */
  readonly concurrency?: number;
  /** An attempt fails after this time. Its handler counts against `concurrency` until it returns. Default: no limit. */
  readonly timeoutMs?: number;
  /**
   * Other workers take over this worker's jobs when it has been silent for so long. Default: the `ttlMs` of
   * `coordinate`, which is 10,000 unless it is set.
   */
  readonly ttlMs?: number;
  /** Limits the starts of all workers of the queue that have this option. Without `burst`, starts are spread evenly. */
  readonly rateLimit?: RateLimitOptions;
  /** Called before the handler starts, and before it goes on after a suspension. */
  readonly onStart?: (info: JobInfo<Job, Result>) => void;
  /**
   * Called once for each `onStart`, with the same object. `failed` is followed by a retry, and `suspended` is a sleep, a
   * snooze or the backoff of a step. A closing worker has `returned` the job. A `lost` job was cancelled, or the worker
   * has it no longer and knows of no stored outcome.
   */
  readonly onEnd?: (
    info: JobInfo<Job, Result>,
    outcome: "completed" | "failed" | "dead" | "suspended" | "returned" | "lost",
  ) => void;
  /** Called when the cluster has stored that a job is done. */
  readonly onComplete?: (info: JobInfo<Job, Result>) => void;
  /**
   * Called for each failed attempt, in place of the default warning. The state is `dead`, or `delayed` before a retry.
   */
  readonly onFail?: (info: JobInfo<Job, Result>, error: Error) => void;
  /**
   * Called for each failed attempt, and without `failure` for an error that stops the worker or a schedule, or makes
   * them wait for space in the cluster. Default: prints a warning.
   */
  readonly onError?: (error: Error, failure?: JobFailure) => void;
}

/** Runs the jobs of a queue until it is closed. It continues by itself after an outage or a lost lease. */
export interface Worker extends AsyncDisposable {
  /**
   * Resolves when the worker has been closed. Rejects if the cluster permanently rejects the worker, for example
   * because its ticket was revoked.
   */
  readonly closed: Promise<void>;
  /**
   * Takes no more jobs, and waits for those that run. A job whose handler only awaits `queue.result` returns to the queue
   * at once. After `timeoutMs` it aborts the running jobs, and returns them to the queue
   * without counting the attempt. It waits at most 2 s more for that; in an outage, the return goes on until `closed`
   * resolves. A handler may call this, but must not wait for it: it would wait for itself.
   */
  close(options?: { readonly timeoutMs?: number }): Promise<void>;
}

/** The number of jobs in each state. A job that waits for its group counts as waiting. */
export interface QueueCounts {
  readonly waiting: number;
  /** Jobs whose delay, or whose wait before a retry, has not passed. */
  readonly delayed: number;
  readonly active: number;
  readonly dead: number;
}

/** A job that has used up its attempts. */
export interface DeadJob<Job> {
  readonly id: string;
  /** The job's data, or `undefined` if the queue's codec cannot read it. */
  readonly job: Job | undefined;
  readonly attempts: number;
  /** The message of the last attempt's error. */
  readonly error: string;
  /** The last attempt's error with its name, stack and causes. */
  readonly reason: JobError;
  /** When the last attempt failed, in milliseconds since 1970 by the worker's clock. */
  readonly failedAtMs: number;
}

/** The jobs that have used up their attempts. They stay until they are retried or removed, or as `keep` says. */
export interface DeadLetters<Job> {
  /**
   * Lists dead jobs in the order of their ids. `after` is the last id of the previous page. Without `limit`, it lists all.
   */
  list(options?: WaitOptions & { readonly limit?: number; readonly after?: string }): Promise<DeadJob<Job>[]>;
  /**
   * Puts a dead job back in the queue, with its count of attempts reset to zero. If several dead jobs have this id, it
   * takes the last one, which `get` shows, unless `failedAtMs` chooses another. Fails with `conflict` while another job
   * with this id waits or runs.
   *
   * A failed step is not repeated if another step has begun after it, such as a refund. With `repeatFailedSteps`, all
   * failed steps run again. If the job has died because it left out a finished step, the retry accepts its new path.
   * @returns `false` if there is no such dead job
   */
  retry(
    id: string,
    options?: WaitOptions & { readonly failedAtMs?: number; readonly repeatFailedSteps?: boolean },
  ): Promise<boolean>;
  /**
   * Retries the jobs that are dead now. If several have the same id, only the last is retried, and none if a job with
   * that id waits or runs. The options select jobs by a text in their error message, or by the time at which they died.
   * `repeatFailedSteps` works as in `retry`.
   * @returns the number of retried jobs
   */
  retryAll(
    options?: WaitOptions & {
      readonly error?: string;
      readonly since?: Date | number;
      readonly until?: Date | number;
      readonly repeatFailedSteps?: boolean;
    },
  ): Promise<number>;
  /** Deletes the dead jobs with this id, or only the one with this `failedAtMs`. @returns `false` if there is none */
  remove(id: string, options?: WaitOptions & { readonly failedAtMs?: number }): Promise<boolean>;
}

/** A schedule whose occurrences are the multiples of `everyMs` since 1970. The default of `missed` is `last`. */
export interface IntervalOptions extends Omit<ScheduleOptions, "cron" | "timeZone"> {
  readonly everyMs: number;
}

/** When a schedule adds its job, and with which options. */
export interface ScheduleOptions extends Omit<JobOptions, "id" | "once" | "delayMs" | "runAt"> {
  /**
   * A cron expression: five fields from the minute to the day of the week, six with the second first, or a name like
   * `@daily`.
   */
  readonly cron: string;
  /** The time zone of the cron expression, as an IANA name such as `Europe/Berlin`. Default: `UTC`. */
  readonly timeZone?: string;
  /**
   * For occurrences that passed while no process was there to add their jobs: add `all` of them, only the `last`, or
   * `skip` those that are more than a minute old. Default: `last` with `everyMs` or `overlap: false`, and otherwise
   * `all`.
   */
  readonly missed?: "all" | "last" | "skip";
  /**
   * With `false`, an occurrence gets no job while the last one waits or runs. Each job has an id of its own, and calls such
   * as `get` and `cancel` also find the current job as `schedule:ID`. It excludes `missed: "all"`.
   */
  readonly overlap?: boolean;
}

/** A schedule of a queue. */
export interface Schedule {
  readonly id: string;
  /** The cron expression. For a schedule with `everyMs`, it is a text such as `@every 5000ms`. */
  readonly cron: string;
  readonly everyMs?: number;
  readonly timeZone: string;
  /** The next occurrence in milliseconds since 1970; `undefined` if there is none. */
  readonly nextAtMs: number | undefined;
  /**
   * The last occurrence that has got a job, in milliseconds since 1970, and the id of that job for `get`. The id may be
   * missing if a process that does not derive the ids of scheduled jobs has added the job, or has written the schedule since.
   */
  readonly lastRun?: { readonly atMs: number; readonly jobId?: string } | undefined;
  /**
   * Why an occurrence would not run now. If several reasons apply, it is the first of these:
   * - `paused`: the queue is paused.
   * - `wrongClock`: a wrong clock has moved the schedule into the future. Define it again to move it back.
   * - `overdue`: `nextAtMs` is more than a minute ago, because no process adds the jobs or the store is full.
   * - `noWorker`: the queue has no worker.
   * - `overlap`: the schedule has `overlap: false`, and its last job has not ended. `state` and `waitsFor` are what
   *   `get` reports for that job.
   */
  readonly heldUp?:
    | { readonly kind: "paused" | "wrongClock" | "overdue" | "noWorker" }
    | {
        readonly kind: "overlap";
        readonly jobId: string;
        readonly state: "waiting" | "delayed" | "active";
        readonly waitsFor?: JobHindrance | undefined;
      }
    | undefined;
}

/**
 * Jobs that workers run at least once. A queue needs no creation. An empty one has no keys, unless it has `keep`.
 *
 * `Job` is what a handler gets. `Input` is what `add` accepts besides, such as a `Date` that comes back as text.
 */
export interface Queue<Job = unknown, Result = unknown, Input = never> extends JobTarget<Job | Input> {
  readonly dead: DeadLetters<Job>;
  add(job: Job | Input, options?: AddOptions): Promise<AddedJob>;
  /**
   * Adds the jobs in order, up to 1,000 in a write. If it fails after the first write, `details.addedCount` tells how
   * many of the first jobs are certainly stored. `options` may be a function that gives each job its own options, such
   * as an id that makes the call safe to repeat.
   */
  addMany(jobs: readonly Job[], options: (job: Job, position: number) => AddOptions): Promise<AddedJob[]>;
  // This overload gives the function each job as it was passed, for example with its `Date`.
  addMany<Given extends Job | Input>(
    jobs: readonly Given[],
    options: (job: Given, position: number) => AddOptions,
  ): Promise<AddedJob[]>;
  /** Adds the jobs in order, up to 1,000 in a write, all with the same options. */
  addMany(
    jobs: readonly (Job | Input)[],
    options?: Omit<JobOptions, "id" | "once"> | ((job: Job | Input, position: number) => AddOptions),
  ): Promise<AddedJob[]>;
  /** Starts a worker. A job is done when the handler returns, and its attempt has failed when the handler throws. */
  work(
    handler: (job: Job, context: JobContext) => Result | PromiseLike<Result>,
    options?: WorkOptions<Job, Result>,
  ): Worker;
  /** The job with this id that waits or runs, or else the last one that has ended and is kept. */
  get(id: string, options?: WaitOptions): Promise<JobInfo<Job, StoredResult<Result>> | undefined>;
  /**
   * Waits for the end of a job, and returns what its handler has returned. It needs `keep.completed`. If
   * `replace: "next"` has put a job behind a started one, it waits for that newer job. A handler that only awaits this call
   * does not count towards `concurrency`.
   * @throws AspenError `conflict` if the job is dead or cancelled; `not_found` if it is unknown or not kept
   */
  result(id: string, options?: WaitOptions): Promise<StoredResult<Result>>;
  /** One page of the jobs in a state. `after` is `next` of the previous page. The default limit is 100. */
  list(
    state: JobState,
    options?: WaitOptions & { readonly limit?: number; readonly after?: string | undefined },
  ): Promise<JobPage<Job, StoredResult<Result>>>;
  /** The number of jobs in a state. Unlike `counts`, it only reads. */
  count(state: JobState, options?: WaitOptions): Promise<number>;
  /**
   * Ends a job that waits or runs. Its signal aborts, and its outcome does not count.
   * @returns `false` if there is none
   */
  cancel(id: string, options?: WaitOptions): Promise<boolean>;
  /**
   * Ends the job's delay, backoff or snooze. If the job runs, a snooze of this run ends at once. It ends a sleep only if
   * `sleep` names it, and then ends nothing else.
   * @returns `false` if no such job waits or runs, or if the named sleep is not under way
   */
  wake(id: string, options?: WaitOptions & { readonly sleep?: string | false }): Promise<boolean>;
  /**
   * Deletes the jobs in these states, by default `waiting` and `delayed`. With `olderThanMs`, it spares the jobs that
   * were added, put back or ended within that time.
   * @returns the number of deleted jobs
   */
  clear(
    options?: WaitOptions & { readonly states?: readonly JobState[]; readonly olderThanMs?: number },
  ): Promise<number>;
  /** No worker takes a job until `resume`. Jobs that run go on, and jobs can be added. */
  pause(options?: WaitOptions): Promise<void>;
  resume(options?: WaitOptions): Promise<void>;
  isPaused(options?: WaitOptions): Promise<boolean>;
  /** The workers of the queue in all processes. */
  workers(options?: WaitOptions): Promise<WorkerInfo[]>;
  /**
   * Removes a job that waits or is delayed. Of a job that runs, it removes only the successor from `replace: "next"`.
   * @returns `false` if nothing was removed
   */
  remove(id: string, options?: WaitOptions): Promise<boolean>;
  /** Counts the waiting, delayed, active and dead jobs. It takes time in proportion to the number of jobs. */
  counts(options?: WaitOptions): Promise<QueueCounts>;
  /** Resolves when no job waits, is delayed or runs. */
  untilEmpty(options?: WaitOptions): Promise<void>;
  /**
   * Adds the job once for each occurrence. The schedule is stored, and defining it again loses and repeats nothing.
   * This client and all workers of the queue add the jobs, so one of them must run.
   */
  schedule(id: string, options: ScheduleOptions | IntervalOptions, job: Job | Input): Promise<void>;
  /** Deletes a schedule. Jobs that it has added stay. @returns `false` if there is no such schedule */
  unschedule(id: string, options?: WaitOptions): Promise<boolean>;
  schedules(options?: WaitOptions): Promise<Schedule[]>;
}
