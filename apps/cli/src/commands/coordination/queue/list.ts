import type { DeadJob, JobInfo, JobState, Queue } from "@aspenjs/coordination";
import { JOB_STATES, listJobs, listQueues, type JobListing, type QueueListing } from "@aspenjs/coordination/internal";
import {
  cutToWidth,
  decodeText,
  formatCount,
  formatDuration,
  jobTimeText,
  parseJson,
  printable,
  printableValue,
  UsageError,
} from "@aspenjs/operator/internal";
import { Option } from "commander";
import { countParser } from "../../../arguments/arg-parser.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import { limits } from "../../../limits.ts";
import type { JsonValue, Report, TableView } from "../../../output/report.ts";
import { itemTable, right } from "../../../output/table.ts";
import { scopedCommand, withScope, type ScopeOptions } from "../scope.ts";
import { queueOf } from "./payload.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

/** The width to which a dead job is cut if the output is not a terminal. */
const JOB_COLUMNS_MAX = 80;

interface ListOptions extends ScopeOptions {
  readonly dead?: boolean;
  readonly state?: JobState | "all";
  readonly limit: number;
  readonly all?: boolean;
}

export function queueListCommand(): AspenCommand {
  return scopedCommand("ls")
    .alias("list")
    .summary("list queues or jobs")
    .description(
      "Lists the queues with their numbers of jobs. With a name, it lists the jobs of that queue: those that run, those that\n" +
        "wait for their group, and then the others by priority and due time. With -o raw, each line is a name or an ID.",
    )
    .argument("[name]", "the queue")
    .addOption(stateOption("--state <state>", "list the jobs in this state").conflicts("dead"))
    .option("--dead", "list the jobs that have used up their attempts")
    .option("--limit <n>", "list at most this many jobs", countParser(1), limits.jobsListedDefault)
    .addOption(new Option("--all", "list jobs without a limit").conflicts("limit"))
    .notes(`
TIME is when a job is due, has started or has ended. Completed and cancelled jobs are kept only if the program sets the
queue option keep.completed.
`)
    .examples("aspen queue ls", "aspen queue ls emails --state all")
    .run(async (invocation, name: string | undefined, options: ListOptions) => {
      if (name === undefined && options.dead === true) throw new UsageError("--dead needs the name of a queue");
      if (name === undefined && options.state !== undefined) throw new UsageError("--state needs the name of a queue");
      const limit = options.all === true ? Infinity : options.limit;
      const take = async <Item>(items: AsyncIterable<Item>): Promise<[Item[], boolean]> => {
        const taken: Item[] = [];
        for await (const item of items) {
          if (taken.push(item) <= limit) continue;
          invocation.hint(`these are the first ${formatCount(limit)}; --all lists all`);
          return [taken.slice(0, limit), true];
        }
        return [taken, false];
      };
      const report = await withScope(invocation, options, async (scope) => {
        if (name === undefined) return queuesReport(await listQueues(scope.store, scope.where));
        await hintIfUnknown(invocation, scope, name);
        if (options.dead === true) return deadReport(...(await take(deadJobs(queueOf(scope, name)))));
        if (options.state !== undefined) {
          return stateReport(options.state, ...(await take(jobsIn(queueOf(scope, name), statesOf([options.state])))));
        }
        return jobsReport(...(await take(listJobs(scope.store, name, scope.where))));
      });
      await invocation.print(report);
    });
}

export function stateOption(flags: string, description: string): Option {
  return new Option(flags, description).choices([...JOB_STATES, "all"]);
}

export function statesOf(chosen: readonly (JobState | "all")[]): readonly JobState[] {
  return JOB_STATES.filter((state) => chosen.includes(state) || chosen.includes("all"));
}

export async function* jobsIn(
  queue: Queue<Uint8Array>,
  states: readonly JobState[],
): AsyncGenerator<JobInfo<Uint8Array>, void> {
  for (const state of states) {
    for (let page = await queue.list(state); ; page = await queue.list(state, { after: page.next })) {
      yield* page.jobs;
      if (page.next === undefined) break;
    }
  }
}

export async function* deadJobs(queue: Queue<Uint8Array>): AsyncGenerator<DeadJob<Uint8Array>, void> {
  let page = await queue.dead.list();
  for (let last = page.at(-1); last !== undefined; last = page.at(-1)) {
    yield* page;
    page = await queue.dead.list({ after: last.id });
  }
}

function queuesReport(listings: readonly QueueListing[]): Report {
  const queues = listings.map((queue) => ({
    ...queue,
    oldestWaitMs: queue.oldestWaitMs ?? null,
    workers: queue.workers.map((worker) => ({ ...worker })),
  }));
  return {
    json: { queues },
    jsonLines: queues,
    table: (view) =>
      itemTable(queues, view, {
        QUEUE: ({ name }) => printable(name),
        WAITING: right(({ waiting }) => formatCount(waiting)),
        DELAYED: right(({ delayed }) => formatCount(delayed)),
        ACTIVE: right(({ active }) => formatCount(active)),
        DEAD: right(({ dead }) => formatCount(dead)),
        WORKERS: right(({ workers }) => workers.length),
        OLDEST: right(({ oldestWaitMs }) => (oldestWaitMs === null ? "-" : formatDuration(oldestWaitMs))),
        ...(queues.some(({ isPaused }) => isPaused) && { STATE: ({ isPaused }) => (isPaused ? "paused" : "") }),
      }),
    raw: () => queues.map(({ name }) => `${name}\n`).join(""),
  };
}

function jobsReport(jobs: readonly JobListing[], isTruncated: boolean): Report {
  return {
    ...machineReport(jobs.map(jobJson), isTruncated),
    table: (view) =>
      itemTable(jobs, view, {
        ID: ({ id }) => printable(id),
        STATE: ({ state }) => state,
        PRIORITY: right(({ priority }) => priority),
        ATTEMPTS: right(({ attempts }) => attempts),
        GROUP: ({ group = "-" }) => printable(group),
        JOB: ({ job }) => jobCell(job, view.widthMax),
      }),
  };
}

function stateReport(chosen: JobState | "all", jobs: readonly JobInfo<Uint8Array>[], isTruncated: boolean): Report {
  const table = (view: TableView): string => {
    if (chosen === "dead") {
      return deadTable(
        jobs.map((job) => ({ ...job, error: job.error?.message ?? "", failedAtMs: job.endedAtMs ?? 0 })),
        view,
      );
    }
    return itemTable(jobs, view, {
      ID: ({ id }) => printable(id),
      ...(chosen === "all" ? { STATE: ({ state }) => state } : { ATTEMPTS: right(({ attempts }) => attempts) }),
      TIME: (job) => jobTimeText(job, Date.now()),
      JOB: ({ job }) => jobCell(job, view.widthMax),
    });
  };
  return { ...machineReport(jobs.map(infoJson), isTruncated), table };
}

function deadReport(jobs: readonly DeadJob<Uint8Array>[], isTruncated: boolean): Report {
  return { ...machineReport(jobs.map(jobJson), isTruncated), table: (view) => deadTable(jobs, view) };
}

function deadTable(jobs: readonly Omit<DeadJob<Uint8Array>, "reason">[], view: TableView): string {
  const jobWidth = view.widthMax === undefined ? JOB_COLUMNS_MAX : Math.floor(view.widthMax / 6);
  return itemTable(jobs, view, {
    ID: ({ id }) => printable(id),
    ATTEMPTS: right(({ attempts }) => attempts),
    FAILED: ({ failedAtMs }) => `${formatDuration(Math.max(0, Date.now() - failedAtMs))} ago`,
    JOB: ({ job }) => cutToWidth(jobCell(job, jobWidth), jobWidth),
    ERROR: ({ error }) => printable(error),
  });
}

function machineReport(jobs: readonly { readonly id: string }[], isTruncated: boolean): Omit<Report, "table"> {
  return { json: { jobs, isTruncated }, jsonLines: jobs, raw: () => jobs.map(({ id }) => `${id}\n`).join("") };
}

/**
 * Converts a job for JSON output. As in the other listings, `error` is the message, and `reason` has the whole error.
 */
export function infoJson(info: JobInfo<Uint8Array>): { readonly id: string } {
  const fields = { ...info, error: info.error?.message, reason: info.error };
  return jobJson(fields);
}

function jobJson({ job, ...rest }: Pick<JobListing, "id" | "job">): { readonly id: string } {
  return { ...rest, ...jobFields(job) };
}

function jobFields(payload: Uint8Array | undefined): Readonly<Record<string, JsonValue>> {
  if (payload === undefined) return {};
  const job = parseJson(decodeText(payload) ?? "") as JsonValue | undefined;
  return job === undefined ? { jobBase64: Buffer.from(payload).toString("base64") } : { job };
}

function jobCell(payload: Uint8Array | undefined, widthMax: number | undefined): string {
  return payload === undefined ? "(lost)" : printableValue(payload, widthMax);
}
