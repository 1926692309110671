/** A program with a lone embedded node, which fills a queue or measures its workers. `backlog.ts` calls it. */
import type { AspenClient } from "@aspenjs/client";
import { inBatches, repeat } from "../harness/callers.ts";
import { offer } from "../harness/child-program.ts";
import { JOB } from "../coordination/system.ts";
import { requireInstalled } from "../harness/installed-aspen.ts";
import { ownCpuUs, secondsOf, untilIdle, watchOwnMemory } from "../harness/process-usage.ts";

export type BacklogProgram = typeof functions;

export interface Sleeper {
  readonly sleepMs: number;
  readonly hasStep: boolean;
}

export interface Figures {
  readonly seconds: number;
  readonly cpuMs: number;
  readonly beforeMib: number;
  readonly mostMib: number;
}

const WORKERS = 4;
const SLEEPERS_CONCURRENCY = 256;
const BATCH_JOBS = 10_000;
const BATCH_SCHEDULES = 100;
const DAY_MS = 86_400_000;
const IDLE = { coreShare: 0.03, windowMs: 2_000, windowsMax: Infinity };
const SAMPLE_MS = 20;

const [project = "", directory = ""] = process.argv.slice(2);
const { open } = requireInstalled(project);

const functions = {
  fill: measured(fill),
  start: measured(start),
  define: measured(define),
  runSchedules: measured(runSchedules),
  fillWaiting: measured(fillWaiting),
  runSleepers: measured(runSleepers),
};
offer(functions);

/** Returns a function that opens the node, waits until it is idle, and measures the task. */
function measured<Parts extends unknown[]>(task: (aspen: AspenClient, ...parts: Parts) => Promise<void>) {
  return async (...parts: Parts): Promise<Figures> => {
    await using aspen = await open({ directory });
    await untilIdle(ownCpuUs, IDLE);
    const memory = watchOwnMemory(SAMPLE_MS);
    const beforeUs = ownCpuUs();
    const seconds = await secondsOf(() => task(aspen, ...parts));
    return { seconds, cpuMs: (ownCpuUs() - beforeUs) / 1_000, ...memory() };
  };
}

async function fill(aspen: AspenClient, count: number, hasIds: boolean): Promise<void> {
  const queue = aspen.queue("q");
  await queue.addMany([0, 1], { group: "blocked", delayMs: DAY_MS });
  await inBatches({ count, size: BATCH_JOBS }, (jobs) =>
    queue.addMany(jobs, (_, at) => ({ delayMs: DAY_MS, ...(hasIds && { id: `job-${jobs[at]}` }) })),
  );
}

function start(aspen: AspenClient): Promise<void> {
  repeat(WORKERS, () => aspen.queue("q").work(() => undefined));
  return untilIdle(ownCpuUs, IDLE);
}

/**
 * Stores schedules whose last occurrence has no job yet. They are copies of one real schedule with an earlier next
 * occurrence, so that they are all due when the workers start, however long this takes.
 */
async function define(aspen: AspenClient, count: number): Promise<void> {
  await aspen.queue("model").schedule("s", { cron: "0 0 1 1 *", timeZone: "Europe/Berlin" }, JOB);
  const { entry } = await aspen.store.get({ key: "coordination/queue/model/schedules/s" });
  const dueMs = Date.parse(`${new Date().getUTCFullYear()}-01-01T00:00+01:00`);
  const value = Buffer.from(new TextDecoder().decode(entry?.value).replace(/"next":\d+/, `"next":${dueMs}`));
  await inBatches({ count, size: BATCH_SCHEDULES }, (positions) => {
    const pairs = positions.map((position) => ({ key: `coordination/queue/q/schedules/${position}`, value }));
    return aspen.store.write({ kind: "setMulti", pairs });
  });
}

function runSchedules(aspen: AspenClient, count: number): Promise<void> {
  let leftCount = count;
  return new Promise((resolve) => {
    const handler = (): void => {
      leftCount -= 1;
      if (leftCount === 0) resolve();
    };
    repeat(WORKERS, () => aspen.queue("q").work(handler, { concurrency: 64 }));
  });
}

function fillWaiting(aspen: AspenClient, count: number): Promise<void> {
  return inBatches({ count, size: BATCH_JOBS }, (positions) => aspen.queue("q").addMany(positions.map(() => JOB)));
}

async function runSleepers(aspen: AspenClient, count: number, { sleepMs, hasStep }: Sleeper): Promise<void> {
  const queue = aspen.queue("q");
  let endedCount = 0;
  queue.work(
    async (_, context) => {
      const pause = context.sleep("pause", sleepMs);
      await (hasStep ? Promise.all([pause, context.step("work", () => 1)]) : pause);
      endedCount += 1;
    },
    { concurrency: SLEEPERS_CONCURRENCY },
  );
  await queue.untilEmpty();
  if (endedCount !== count) throw new Error(`${endedCount} handlers have ended for ${count} jobs`);
}
