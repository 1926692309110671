import type { JobInfo, JobState, Primitives, Queue } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { PLATFORM_CLOCK } from "@aspenjs/store-kit/internal";
import { BaseAdapter } from "@bull-board/api/dist/queueAdapters/base.js";
import type {
  AppJobScheduler,
  JobCleanStatus,
  JobCounts,
  JobStatus,
  QueueAdapterOptions,
  QueueJob,
  QueueJobOptions,
  Status,
} from "@bull-board/api/typings/app";
import { lazyClientOf, type ClientSource } from "../client.ts";
import { mapInSteps } from "../items.ts";
import { Lazy } from "../lazy.ts";
import { boardJob, JOB_STATUSES, rejectUnsupported, nextSleepOf, statesOf } from "./board-job.ts";

const PAGE_JOBS_MAX = 1_000;

/**
 * Shows one queue in bull-board. The options are those of bull-board's own adapters, such as `readOnlyMode`.
 * @example
 * createBullBoard({ queues: [new AspenAdapter(aspen.queue("mail"))], serverAdapter });
 */
export class AspenAdapter<Job = unknown, Result = unknown> extends BaseAdapter {
  readonly #name: string;
  readonly #queue: Lazy<Queue<unknown>>;

  constructor(queue: Queue<Job, Result>, options?: Partial<QueueAdapterOptions>);
  /** Takes a client that may not be open yet, and in `options.queue` the name of a queue whose jobs are JSON. */
  constructor(client: ClientSource, options: Partial<QueueAdapterOptions> & { readonly queue: string });
  constructor(
    source: Queue<Job, Result> | ClientSource,
    { queue: name, ...options }: Partial<QueueAdapterOptions> & { readonly queue?: string } = {},
  ) {
    // The type is "bull", because for "bullmq" the board would load the BullMQ library to look for flows.
    super("bull", { ...options, allowCompletedRetries: false });
    if (isQueue(source)) {
      this.#name = source.name;
      this.#queue = Lazy.of<Queue<unknown>>(source);
    } else if (typeof name === "string") {
      this.#name = name;
      this.#queue = lazyClientOf(source).map((client) => (client as unknown as Primitives).queue(name));
    } else {
      throw new AspenError(
        "invalid_request",
        'the first argument must be a queue, such as aspen.queue("mail"), or a client with the option { queue: "mail" }',
      );
    }
  }

  getName(): string {
    return this.prefix + this.#name;
  }

  getStatuses(): Status[] {
    return ["latest", ...JOB_STATUSES];
  }

  getJobStatuses(): JobStatus[] {
    return [...JOB_STATUSES];
  }

  async getJobCounts(): Promise<JobCounts> {
    const counts = JOB_STATUSES.map(async (status) => {
      const parts = await Promise.all(statesOf(status).map((state) => this.#queue.use((queue) => queue.count(state))));
      return [status, parts.reduce((sum, count) => sum + count)];
    });
    return Object.fromEntries(await Promise.all(counts)) as JobCounts;
  }

  async getJobs(statuses: JobStatus[], start = 0, end = Infinity): Promise<QueueJob[]> {
    const lists = statuses.map(async (status) => {
      const jobs: QueueJob[] = [];
      let position = 0;
      for await (const info of this.#list(statesOf(status), end + 1)) {
        if (position++ >= start) jobs.push(await this.#boardJob(info));
        if (position > end) break;
      }
      return jobs;
    });
    return (await Promise.all(lists)).flat();
  }

  async getJob(id: string): Promise<QueueJob | undefined> {
    const info = await this.#queue.use((queue) => queue.get(id));
    return info && (await this.#boardJob(info));
  }

  async addJob(
    _name: string,
    job: unknown,
    options: QueueJobOptions & { jobId?: string; group?: { id: string } } = {},
  ): Promise<QueueJob> {
    const { delay = 0, jobId, group, ...others } = options;
    // Unknown options are passed on, so that `queue.add` rejects them and they are not silently ignored.
    const addOptions = { ...others, delayMs: delay, ...(jobId && { id: jobId }), ...(group && { group: group.id }) };
    const { id } = await this.#queue.use((queue) => queue.add(job, addOptions));
    // A worker may already have finished and removed the job. In that case the board gets this stand-in.
    const finished = { id, job, state: "completed", priority: 0, attempts: 1, addedAtMs: PLATFORM_CLOCK.wallMs() };
    return (await this.getJob(id)) ?? (await this.#boardJob(finished as JobInfo<unknown, unknown>));
  }

  /** Removes the jobs with this status, except those of the last `graceMs`, which the operator has not seen yet. */
  async clean(status: JobCleanStatus, graceMs = 0): Promise<void> {
    const states = statesOf(status === "wait" ? "waiting" : status);
    await this.#queue.use((queue) => queue.clear({ states, olderThanMs: graceMs }));
  }

  async empty(): Promise<void> {
    await this.#queue.use((queue) => queue.clear());
  }

  /** Wakes the delayed jobs, except those that sleep: the board cannot warn that their handlers would go on early. */
  async promoteAll(): Promise<void> {
    // All ids are collected first. Otherwise the listing would find a woken job again if it failed and was delayed.
    const ids: string[] = [];
    for await (const job of this.#list(["delayed"], PAGE_JOBS_MAX)) {
      if (nextSleepOf(job) === undefined) ids.push(job.id);
    }
    await mapInSteps(ids, (id) => this.#queue.use((queue) => queue.wake(id)));
  }

  isPaused(): Promise<boolean> {
    return this.#queue.use((queue) => queue.isPaused());
  }

  pause(): Promise<void> {
    return this.#queue.use((queue) => queue.pause());
  }

  resume(): Promise<void> {
    return this.#queue.use((queue) => queue.resume());
  }

  async getJobSchedulers(): Promise<Omit<AppJobScheduler, "queueName">[]> {
    return (await this.#queue.use((queue) => queue.schedules())).map(({ id, cron, everyMs, timeZone, nextAtMs }) => ({
      id,
      name: this.#name,
      next: nextAtMs,
      ...(everyMs === undefined ? { pattern: cron, tz: timeZone } : { every: everyMs }),
    }));
  }

  async getJobSchedulersCount(): Promise<number> {
    return (await this.#queue.use((queue) => queue.schedules())).length;
  }

  removeJobScheduler(id: string): Promise<boolean> {
    return this.#queue.use((queue) => queue.unschedule(id));
  }

  readonly getJobLogs = async (): Promise<string[]> => [];
  readonly getRedisInfo = async (): Promise<null> => null;
  readonly getGlobalConcurrency = async (): Promise<null> => null;
  readonly getMetrics = (): Promise<never> => rejectUnsupported("show a history of metrics");
  readonly obliterate = (): Promise<never> =>
    rejectUnsupported("obliterate a queue here; call queue.clear({ states })");
  readonly createJobScheduler: (...schedule: unknown[]) => Promise<never> = () =>
    rejectUnsupported("add a schedule here; call queue.schedule");
  readonly updateJobScheduler = (): Promise<never> => rejectUnsupported("change a schedule here; call queue.schedule");
  readonly runJobSchedulerNow = (): Promise<never> => rejectUnsupported("run a schedule early; add a job instead");
  readonly setGlobalConcurrency = (): Promise<never> =>
    rejectUnsupported("limit the concurrency of all workers; set that of each");

  #boardJob(info: JobInfo<unknown, unknown>): Promise<QueueJob> {
    return this.#queue.use((queue) => boardJob(queue, info));
  }

  async *#list(states: readonly JobState[], wanted: number): AsyncGenerator<JobInfo<unknown, unknown>, void> {
    for (const state of states) {
      let after: string | undefined;
      do {
        const range = { limit: Math.min(wanted, PAGE_JOBS_MAX), after };
        const page = await this.#queue.use((queue) => queue.list(state, range));
        yield* page.jobs;
        after = page.next;
      } while (after !== undefined);
    }
  }
}

function isQueue<Job, Result>(source: Queue<Job, Result> | ClientSource): source is Queue<Job, Result> {
  return typeof (source as Partial<Queue<Job, Result>> | undefined)?.list === "function";
}
