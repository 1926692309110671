import type { DeadJob, JobInfo, JobState } from "@aspenjs/coordination";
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
  waitText,
} from "@aspenjs/operator/internal";
import { JOB_STATES, type JobListing, listJobs, listQueues, type QueueListing } from "@aspenjs/queue/internal";
import { Option } from "commander";
import { countParser } from "../../../arguments/arg-parser.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import { limits } from "../../../limits.ts";
import type { JsonValue, Report, TableView } from "../../../output/report.ts";
import { itemTable, right } from "../../../output/table.ts";
import { scopedCommand, type ScopeOptions, withScope } from "../scope.ts";
import { queueOf } from "./payload.ts";
import { deadJobs, jobsIn, type ListedJob, withWaits } from "./read-jobs.ts";
import { sleepLines } from "./sleep-lines.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

/** The width to which a dead job is cut if the output is not a terminal. */
const JOB_COLUMNS_MAX = 80;
const WAIT_COLUMNS_MAX = 32;
/** A narrower terminal has no room for what jobs wait for beside all other columns. */
const WIDE_COLUMNS_MIN = 120;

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
WAIT is what a delayed job waits for: a delay, a backoff, a snooze, or a sleep with its name. TIME is when a job is due,
has started or has ended. Completed and cancelled jobs are kept only if the program sets the queue option
keep.completed. A narrow terminal shows fewer columns.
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
        const [jobs, isTruncated] = await take(listJobs(scope.store, name, scope.where));
        return jobsReport(await withWaits(queueOf(scope, name), jobs), isTruncated);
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

function jobsReport(jobs: readonly ListedJob[], isTruncated: boolean): Report {
  const table = (view: TableView): string => {
    const hasRoom = isWide(view);
    const rows = itemTable(jobs, view, {
      ID: ({ id }) => printable(id),
      STATE: ({ state, sleeps }) => (hasRoom || sleeps === undefined ? state : "asleep"),
      PRIORITY: right(({ priority }) => priority),
      ATTEMPTS: right(({ attempts }) => attempts),
      GROUP: ({ group = "-" }) => printable(group),
      ...(hasRoom && jobs.some(isDelayed) && { WAIT: waitCell, TIME: (job) => jobTimeText(job, Date.now()) }),
      JOB: ({ job }) => jobCell(job, view.widthMax),
    });
    return hasRoom ? rows : [rows, ...sleepLines(jobs.flatMap(({ sleeps = [] }) => sleeps))].join("\n");
  };
  return { ...machineReport(jobs.map(jobJson), isTruncated), table };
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
      ...(jobs.some(isDelayed) && { WAIT: waitCell }),
      TIME: (job) => jobTimeText(job, Date.now()),
      ...((isWide(view) || jobs.every(({ sleeps }) => sleeps === undefined)) && {
        JOB: ({ job }) => jobCell(job, view.widthMax),
      }),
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
  const fields = {
    ...info,
    error: info.error?.message,
    reason: info.error,
    successor: info.successor && infoJson(info.successor),
  };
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

function isWide({ widthMax = Infinity }: TableView): boolean {
  return widthMax >= WIDE_COLUMNS_MIN;
}

function isDelayed({ state }: Pick<JobInfo, "state">): boolean {
  return state === "delayed";
}

function waitCell(job: ListedJob | JobInfo): string {
  return isDelayed(job) ? cutToWidth(printable(waitText(job)), WAIT_COLUMNS_MAX) : "-";
}

export function jobCell(payload: Uint8Array | undefined, widthMax?: number): string {
  return payload === undefined ? "(lost)" : printableValue(payload, widthMax);
}
