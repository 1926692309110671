/** The commands that retry, cancel or remove jobs, which are named by their IDs or chosen with `--all`. */
import { formatCount, printable, UsageError } from "@aspenjs/operator/internal";
import { listJobs } from "@aspenjs/queue/internal";
import { AspenError } from "@aspenjs/runtime";
import { durationParser } from "../../../arguments/arg-parser.ts";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import type { Report } from "../../../output/report.ts";
import { watchForInterruption } from "../../../terminal/interruption.ts";
import { type Scope, scopedCommand, type ScopeOptions, withScope } from "../scope.ts";
import { queueOf } from "./payload.ts";
import { CALLS_AT_ONCE, deadJobs, jobsIn } from "./read-jobs.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

const NOT_LIVE = "it has ended or does not exist";

interface ChangeOptions extends ScopeOptions {
  readonly all?: boolean;
  readonly dead?: boolean;
}

interface RetryOptions extends ChangeOptions {
  readonly error?: string;
  /** The bounds on how long ago a job died, in milliseconds: at most `since`, and at least `until`. */
  readonly since?: number;
  readonly until?: number;
  readonly repeatFailedSteps?: boolean;
}

interface Change {
  readonly verb: "retried" | "removed" | "cancelled" | "woken";
  readonly missing: string;
  readonly all: () => AsyncIterable<{ readonly id: string }>;
  /** Applies the change to one job. Resolves with `false` if there is no such job. */
  readonly apply: (id: string) => Promise<boolean>;
}

export function queueRetryCommand(): AspenCommand {
  return scopedCommand("retry")
    .summary("add dead letters to their queue again")
    .description("Adds dead letters to their queue again, with all their attempts. It exits with 3 if one is missing.")
    .argument("<name>", "the queue")
    .argument("[id...]", 'IDs from "aspen queue ls NAME --dead"')
    .option("--all", "retry all dead letters")
    .option("--error <text>", "retry those whose error contains this text")
    .option(
      "--since <duration>",
      "retry those that have died within this time, such as 2h",
      durationParser("time", Infinity),
    )
    .option("--until <duration>", "retry those that have died at least this long ago", durationParser("time", Infinity))
    .option("--repeat-failed-steps", "also repeat the failed steps that the job has caught")
    .notes(`
Of several dead letters with one ID, the last one that matches is retried.

If a job has caught the error of a step and begun another step, such as a refund, the failed step is not repeated.
With --repeat-failed-steps it is, so the job may ship an order that it has refunded.

If a job has died because it left out a finished step, as after a rename, the retry accepts its new path.
`)
    .examples("aspen queue retry emails --all", "aspen queue retry emails --error ECONNREFUSED --since 2h")
    .run((invocation, name: string, ids: string[], options: RetryOptions) => {
      if (options.error === "") throw new UsageError("--error must not be empty; to retry all dead letters, use --all");
      const isFiltered = (options.error ?? options.since ?? options.until) !== undefined;
      if (isFiltered && ids.length > 0) {
        throw new UsageError("specify either the IDs of jobs or --error, --since and --until");
      }
      return changeJobs(invocation, name, ids, { ...options, ...(isFiltered && { all: true }) }, (scope) =>
        retrying(scope, name, options),
      );
    });
}

function retrying(
  scope: Scope,
  name: string,
  { error = "", since = Infinity, until = -Infinity, repeatFailedSteps = false }: RetryOptions,
): Change {
  const queue = queueOf(scope, name);
  const nowMs = Date.now();
  const chosen = new Map<string, { readonly failedAtMs: number }>();
  async function* all(): AsyncGenerator<{ readonly id: string }> {
    for await (const { id, error: message, failedAtMs } of deadJobs(queue)) {
      if (!message.includes(error) || nowMs - failedAtMs > since || nowMs - failedAtMs < until) continue;
      chosen.set(id, { failedAtMs });
      yield { id };
    }
  }
  return {
    verb: "retried",
    missing: "no dead letter has this ID",
    all,
    apply: (id) => queue.dead.retry(id, { ...chosen.get(id), repeatFailedSteps }),
  };
}

export function queueCancelCommand(): AspenCommand {
  return scopedCommand("cancel")
    .summary("cancel jobs, even if they run")
    .description(
      "Cancels jobs, and aborts the signal of those that run. It exits with 3 if one has ended or is missing.",
    )
    .argument("<name>", "the queue")
    .argument("[id...]", 'IDs from "aspen queue ls NAME"')
    .option("--all", "cancel all jobs that wait, are delayed, sleep or run")
    .examples("aspen queue cancel emails welcome-ada")
    .run((invocation, name: string, ids: string[], options: ChangeOptions) =>
      changeJobs(invocation, name, ids, options, (scope) => {
        const queue = queueOf(scope, name);
        // Active jobs are cancelled last, so that the workers which become free find no other job to start.
        const all = () => jobsIn(queue, ["delayed", "waiting", "active"]);
        return { verb: "cancelled", missing: NOT_LIVE, all, apply: (id) => queue.cancel(id) };
      }),
    );
}

export function queueRemoveCommand(): AspenCommand {
  return scopedCommand("rm")
    .aliases(["remove", "del"])
    .summary("remove jobs or dead letters")
    .description("Removes jobs that wait or are delayed, or dead letters. It exits with 3 if one is missing or runs.")
    .argument("<name>", "the queue")
    .argument("[id...]", 'IDs from "aspen queue ls NAME"')
    .option("--dead", "remove dead letters instead of jobs")
    .option("--all", "remove all jobs that do not run, even sleeping ones, or with --dead all dead letters")
    .examples("aspen queue rm emails --dead --all")
    .run((invocation, name: string, ids: string[], options: ChangeOptions) =>
      changeJobs(invocation, name, ids, options, (scope) => {
        const queue = queueOf(scope, name);
        if (options.dead === true) {
          const apply = (id: string): Promise<boolean> => queue.dead.remove(id);
          return { verb: "removed", missing: "no dead letter has this ID", all: () => deadJobs(queue), apply };
        }
        return {
          verb: "removed",
          missing: "it runs, is done or does not exist; for a dead letter, add --dead",
          all: () => listJobs(scope.store, name, scope.where),
          apply: (id) => queue.remove(id),
        };
      }),
    );
}

async function changeJobs(
  invocation: Invocation,
  name: string,
  given: readonly string[],
  options: ChangeOptions,
  changeOf: (scope: Scope) => Change,
): Promise<ExitCode> {
  const isAll = options.all === true;
  assertIdsOrAll(given, options);
  return withScope(invocation, options, async (scope) => {
    await hintIfUnknown(invocation, scope, name);
    const change = changeOf(scope);
    // The IDs are read first, so that jobs which arrive in the meantime cannot keep the command running.
    const found = new Set(given);
    if (isAll) for await (const { id } of change.all()) found.add(id);
    const { changed, refused, exitCode } = await applyChange(invocation, [...found], isAll, change);
    await invocation.print({ json: { [change.verb]: changed, refused }, ...countReport(change.verb, changed.length) });
    return exitCode;
  });
}

export function assertIdsOrAll(ids: readonly string[], { all = false }: ChangeOptions): void {
  if (all === ids.length > 0) throw new UsageError("specify either the IDs of jobs or --all");
}

/** Changes the jobs until the user interrupts. With `isAll`, a job that has gone meanwhile does not count as refused. */
export async function applyChange(
  invocation: Invocation,
  ids: readonly string[],
  isAll: boolean,
  { verb, missing, apply }: Omit<Change, "all">,
): Promise<{ changed: string[]; refused: string[]; exitCode: ExitCode }> {
  const changed: string[] = [];
  const refused: string[] = [];
  const refuse = (id: string, problem: string): void => {
    refused.push(id);
    invocation.hint(`aspen: job ${printable(id)} was not ${verb}: ${problem}`);
  };
  const change = async (id: string): Promise<void> => {
    try {
      if (await apply(id)) changed.push(id);
      else if (!isAll) refuse(id, missing);
    } catch (error) {
      if (!AspenError.isCode(error, "conflict") && !AspenError.isCode(error, "unsupported")) throw error;
      refuse(id, error.message);
    }
  };
  using interruption = watchForInterruption(invocation.host);
  for (let start = 0; start < ids.length && !interruption.signal.aborted; start += CALLS_AT_ONCE) {
    await Promise.all(ids.slice(start, start + CALLS_AT_ONCE).map(change));
  }
  if (interruption.signal.aborted) return { changed, refused, exitCode: EXIT_CODES.failed };
  return { changed, refused, exitCode: refused.length === 0 ? EXIT_CODES.ok : EXIT_CODES.negative };
}

export function jobCountText(count: number): string {
  return `${formatCount(count)} ${count === 1 ? "job" : "jobs"}`;
}

export function countReport(verb: string, count: number): Omit<Report, "json"> {
  return { table: () => `${verb} ${jobCountText(count)}`, raw: () => `${count}\n` };
}
