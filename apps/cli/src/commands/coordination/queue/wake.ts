/**
 * The command that makes delayed jobs due. Ending a backoff only brings a retry forward, but ending a sleep runs the rest
 * of a handler early, such as the charge after a free trial. So the command ends a sleep only by its name, and a job
 * that has gone on to another sleep since it was read keeps that one.
 */
import type { Queue } from "@aspenjs/coordination";
import { nextSleep, printable, UsageError } from "@aspenjs/operator/internal";
import { Option } from "commander";
import { EXIT_CODES, type ExitCode } from "../../../exit-code.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { scopedCommand, withScope, type ScopeOptions } from "../scope.ts";
import { applyChange, assertIdsOrAll, countReport, jobCountText } from "./change.ts";
import { isConfirmed } from "./control.ts";
import { queueOf } from "./payload.ts";
import { jobsIn, jobsWithIds } from "./read-jobs.ts";
import { sleepLines, type Sleep } from "./sleep-lines.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

interface WakeOptions extends ScopeOptions {
  readonly all?: boolean;
  readonly sleep?: string;
  readonly includeSleeps?: boolean;
  readonly yes?: boolean;
}

interface JobWake {
  readonly sleeps: readonly Sleep[];
  /** Whether to end the job's delay, backoff or snooze. */
  readonly endsDelay: boolean;
}

interface WakePlan {
  /** What to end, by the ID of the job. */
  readonly chosen: ReadonlyMap<string, JobWake>;
  /** The sleeps of the jobs that keep all of theirs. */
  readonly spared: ReadonlyMap<string, readonly Sleep[]>;
}

export function queueWakeCommand(): AspenCommand {
  return scopedCommand("wake")
    .alias("promote")
    .summary("make delayed jobs due now")
    .description(
      "Ends the delay, backoff or snooze of jobs, or the sleep that --sleep names. It exits with 3 if a job has ended, is\n" +
        "missing, is not in that sleep, or waits only for a sleep that is not named.",
    )
    .argument("<name>", "the queue")
    .argument("[id...]", 'IDs from "aspen queue ls NAME"')
    .option("--all", "wake all delayed jobs, except those that sleep")
    .option("--sleep <name>", "end only the sleep with this name; with --all, in every job")
    .addOption(new Option("--include-sleeps", "with --all, also end every sleep").conflicts("sleep"))
    .option("-y, --yes", "do not ask before ending sleeps")
    .notes(`
A job whose sleep is ended goes on as if the time had passed. The command asks before it ends sleeps with --all or in
several jobs. Without a terminal, that needs --yes. If a job waits for the retry of a step and for a later sleep, only
the backoff ends, unless a flag asks for the sleep.
`)
    .examples("aspen queue wake emails welcome-ada", "aspen queue wake emails --all --sleep reminder --yes")
    .run((invocation, name: string, ids: string[], options: WakeOptions) => {
      assertIdsOrAll(ids, options);
      if (options.includeSleeps === true && options.all !== true) throw new UsageError("--include-sleeps needs --all");
      return withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        const queue = queueOf(scope, name);
        const plan = await planWake(queue, ids, options);
        if (await isAgreed(invocation, plan, options)) return wake(invocation, queue, plan, options);
        invocation.hint("nothing was woken");
        return EXIT_CODES.failed;
      });
    });
}

async function planWake(queue: Queue<Uint8Array>, ids: readonly string[], options: WakeOptions): Promise<WakePlan> {
  const { all = false, includeSleeps = false, sleep } = options;
  const chosen = new Map<string, JobWake>(ids.map((id) => [id, { sleeps: [], endsDelay: sleep === undefined }]));
  const spared = new Map<string, readonly Sleep[]>();
  for await (const job of all ? jobsIn(queue, ["delayed"]) : jobsWithIds(queue, ids)) {
    const { id, sleeps = [] } = job;
    // A step can wait for its retry beside a sleep, such as its timeout. The command then ends only the backoff.
    const endsDelay = sleep === undefined && nextSleep(job) === undefined;
    const ending = sleeps.filter(({ name }) => (sleep === undefined ? includeSleeps : name === sleep));
    if (!all || endsDelay || ending.length > 0) chosen.set(id, { sleeps: ending, endsDelay });
    if (sleeps.length > 0 && ending.length === 0) spared.set(id, sleeps);
  }
  return { chosen, spared };
}

async function isAgreed(invocation: Invocation, { chosen }: WakePlan, { all, yes }: WakeOptions): Promise<boolean> {
  const sleeping = [...chosen.values()].map(({ sleeps }) => sleeps).filter((sleeps) => sleeps.length > 0);
  // Several IDs count like --all, because a script may pass them on from a listing without review.
  const isOneJob = all !== true && chosen.size === 1;
  if (yes === true || isOneJob || sleeping.length === 0) return true;
  for (const line of sleepLines(sleeping.flat())) invocation.hint(line);
  return isConfirmed(invocation, `end the sleep of ${jobCountText(sleeping.length)} early`);
}

async function wake(
  invocation: Invocation,
  queue: Queue<Uint8Array>,
  { chosen, spared }: WakePlan,
  { all = false, sleep }: WakeOptions,
): Promise<ExitCode> {
  const endedSleeps: (Sleep & { readonly id: string })[] = [];
  const apply = async (id: string): Promise<boolean> => {
    const { sleeps = [], endsDelay = false } = chosen.get(id) ?? {};
    // A job shows no sleeps once it is due, although its other sleeps go on.
    if (sleep !== undefined && sleeps.length === 0) return queue.wake(id, { sleep });
    let isWoken = endsDelay && (await queue.wake(id));
    for (const each of sleeps) {
      if (!(await queue.wake(id, { sleep: each.name }))) continue;
      endedSleeps.push({ id, ...each });
      isWoken = true;
    }
    return isWoken;
  };
  const missing =
    sleep === undefined
      ? "it has ended, does not exist, or is in a sleep, which only --sleep NAME ends"
      : `it is not in the sleep "${printable(sleep)}"`;
  const change = { verb: "woken", missing, apply } as const;
  const { changed, refused, exitCode } = await applyChange(invocation, [...chosen.keys()], all, change);
  await invocation.print({
    ...countReport("woken", changed.length),
    json: { woken: changed, refused, endedSleeps, spared: [...spared.keys()] },
    table: () =>
      [
        `woken ${jobCountText(changed.length)}${endedSleeps.length > 0 ? "; ended early:" : ""}`,
        ...sleepLines(endedSleeps),
      ].join("\n"),
  });
  if (spared.size > 0) {
    invocation.hint(`spared the sleep of ${jobCountText(spared.size)}; to end one, use --sleep NAME:`);
    for (const line of sleepLines([...spared.values()].flat())) invocation.hint(line);
  }
  return exitCode;
}
