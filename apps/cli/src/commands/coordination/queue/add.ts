import type { AddedJob, JobOptions } from "@aspenjs/coordination";
import { encodeText, formatCount, parseDate, parseDuration, printable, UsageError } from "@aspenjs/operator/internal";
import { argParser, countParser } from "../../../arguments/arg-parser.ts";
import { parsePath } from "../../../arguments/path-argument.ts";
import { EXIT_CODES } from "../../../exit-code.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { limits } from "../../../limits.ts";
import type { Report } from "../../../output/report.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { toJsonText } from "../json-text.ts";
import { scopedCommand, withScope, type ScopeOptions } from "../scope.ts";
import { readJobs } from "./job-source.ts";
import { queueOf } from "./payload.ts";

interface AddOptions extends ScopeOptions, Pick<JobOptions, "id" | "runAt" | "priority" | "group" | "attempts"> {
  readonly file?: string;
  readonly text?: boolean;
  readonly delay?: number;
  readonly backoff?: number;
}

export function queueAddCommand(): AspenCommand {
  return scopedCommand("add")
    .summary("add jobs")
    .description(
      "Adds a job. Without one, or with -, it adds a job for each line of standard input that is not blank. Input that is one\n" +
        "JSON value on several lines is one job. A job is JSON, and text that is not JSON is a string.",
    )
    .argument("<name>", "the queue")
    .argument("[job]", "JSON or text")
    .option("--file <file>", "read the jobs from this file instead of standard input", argParser(parsePath))
    .option("--text", "each job is a string, even if it looks like JSON")
    .option("--id <id>", "add nothing while a job with this ID waits or runs")
    .option("--delay <duration>", "do not start before this time has passed", argParser(waitMsOf))
    .option("--run-at <date>", "do not start before this time, such as 2030-01-31T09:00Z", argParser(parseDate))
    .option("--priority <n>", "from -1000 to 1000; higher numbers start first (default: 0)", argParser(priorityOf))
    .option("--group <group>", "the jobs of a group run one at a time, in order")
    .option("--attempts <n>", "how often a job is tried (default: 3)", countParser(1))
    .option("--backoff <duration>", "the first wait before a retry; it doubles (default: 1s)", argParser(waitMsOf))
    .examples(`aspen queue add emails '{"to":"ada"}'`)
    .run(async (invocation, name: string, text: string | undefined, options: AddOptions) => {
      const { file, id, text: isText = false } = options;
      if (file !== undefined && text !== undefined) throw new UsageError("specify either a job or --file");
      if (options.delay !== undefined && options.runAt !== undefined) {
        throw new UsageError("specify either --delay or --run-at");
      }
      const isRead = text === undefined || text === "-";
      if (isRead && file === undefined && invocation.host.terminal.input.isTty) {
        invocation.hint("type one job on each line, and then Ctrl-D");
      }
      const jobs = isRead
        ? await readJobs(invocation.host, file ?? "-", isText)
        : [encodeText(toJsonText(text, isText, "the job"))];
      if (id !== undefined && jobs.length > 1) {
        throw new UsageError(`--id names one job, but the input has ${formatCount(jobs.length)}`);
      }
      const added = await addAll(invocation, name, jobs, options);
      await invocation.print(addReport(added));
      return added.length === jobs.length ? EXIT_CODES.ok : EXIT_CODES.failed;
    });
}

/** Parses a duration that may be zero, because a script that computes a delay may arrive at 0. */
function waitMsOf(text: string): number {
  return /^0+(?:ms|[smhd])?$/.test(text) ? 0 : parseDuration(text);
}

function priorityOf(text: string): number {
  if (/^[+-]?\d+$/.test(text)) return Number(text);
  throw new UsageError(`"${text}" is not an integer`);
}

/** Adds the jobs in batches, and returns those that were added. Ctrl-C stops it after the current batch. */
function addAll(invocation: Invocation, name: string, jobs: Uint8Array[], options: AddOptions): Promise<AddedJob[]> {
  const { id, priority, group, attempts, runAt, delay: delayMs, backoff: backoffMs } = options;
  const backoff = backoffMs === undefined ? undefined : { delayMs: backoffMs };
  const given = { id, priority, group, attempts, runAt, delayMs, backoff };
  const jobOptions: JobOptions = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  return withScope(invocation, options, async (scope) => {
    const queue = queueOf(scope, name);
    using interruption = watchForInterruption(invocation.host);
    const added: AddedJob[] = [];
    try {
      while (added.length < jobs.length && !interruption.signal.aborted) {
        const batch = jobs.slice(added.length, added.length + limits.jobBatchItems);
        added.push(...(await queue.addMany(batch, () => jobOptions)));
      }
    } catch (error) {
      if (added.length > 0) {
        invocation.hint(`the first ${formatCount(added.length)} jobs were added, and some of the next may have been`);
      }
      throw error;
    }
    if (added.length < jobs.length) invocation.hint(`interrupted after the first ${formatCount(added.length)} jobs`);
    return added;
  });
}

function addReport(added: readonly AddedJob[]): Report {
  const jobs = added.map(({ id, isAdded }) => ({ id, isAdded }));
  return {
    json: { jobs },
    jsonLines: jobs,
    table: () => {
      const [only] = jobs;
      if (only === undefined || jobs.length > 1) return `added ${formatCount(jobs.length)} jobs`;
      return only.isAdded ? `added job ${printable(only.id)}` : `job ${printable(only.id)} waits or runs already`;
    },
    raw: () => jobs.map(({ id }) => `${id}\n`).join(""),
  };
}
