/** A program with a lone embedded node, which fills a queue or measures its workers. `backlog.ts` gives the orders. */
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { AspenClient } from "@aspenjs/client";
import { repeat } from "../harness/callers.ts";
import { answerOrders } from "../harness/child-program.ts";
import { JOB } from "../coordination/system.ts";
import { ownCpuUs, secondsOf } from "../harness/process-usage.ts";
import { MIB } from "../harness/statistics.ts";

export type Order =
  | { readonly kind: "fill"; readonly count: number; readonly hasIds: boolean }
  | { readonly kind: "start" }
  | { readonly kind: "fillWaiting"; readonly count: number }
  | { readonly kind: "runSleepers"; readonly count: number; readonly sleepMs: number; readonly hasStep: boolean }
  | { readonly kind: "define" | "runSchedules"; readonly count: number };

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
/** The process is at rest when it has used less than this share of a core during `REST_MS`. */
const REST_SHARE = 0.03;
const REST_MS = 2_000;
const SAMPLE_MS = 20;

const [project = "", directory = ""] = process.argv.slice(2);
const { open } = createRequire(resolve(project, "main.js"))("aspen") as {
  open: (options: object) => Promise<AspenClient>;
};

answerOrders<Order, Figures>(async (order) => {
  await using aspen = await open({ directory });
  await untilAtRest();
  const beforeMib = process.memoryUsage.rss() / MIB;
  let mostMib = beforeMib;
  const sampling = setInterval(() => (mostMib = Math.max(mostMib, process.memoryUsage.rss() / MIB)), SAMPLE_MS);
  const beforeUs = ownCpuUs();
  const seconds = await secondsOf(() => {
    if (order.kind === "fill") return fill(aspen, order.count, order.hasIds);
    if (order.kind === "start") return start(aspen);
    if (order.kind === "fillWaiting") return fillWaiting(aspen, order.count);
    if (order.kind === "runSleepers") return runSleepers(aspen, order);
    return (order.kind === "define" ? define : runSchedules)(aspen, order.count);
  });
  clearInterval(sampling);
  return { seconds, cpuMs: (ownCpuUs() - beforeUs) / 1_000, beforeMib, mostMib };
});

async function untilAtRest(): Promise<void> {
  for (let beforeUs = -Infinity; (ownCpuUs() - beforeUs) / 1_000 > REST_SHARE * REST_MS;) {
    beforeUs = ownCpuUs();
    await sleep(REST_MS);
  }
}

async function fill(aspen: AspenClient, count: number, hasIds: boolean): Promise<void> {
  const queue = aspen.queue("q");
  await queue.addMany([0, 1], { group: "blocked", delayMs: DAY_MS });
  for (let added = 0; added < count; added += BATCH_JOBS) {
    const jobs = repeat(Math.min(BATCH_JOBS, count - added), (position) => added + position);
    await queue.addMany(jobs, (_, position) => ({ delayMs: DAY_MS, ...(hasIds && { id: `job-${added + position}` }) }));
  }
}

function start(aspen: AspenClient): Promise<void> {
  repeat(WORKERS, () => aspen.queue("q").work(() => undefined));
  return untilAtRest();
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
  for (let added = 0; added < count; added += BATCH_SCHEDULES) {
    const pairs = repeat(Math.min(BATCH_SCHEDULES, count - added), (position) => ({
      key: `coordination/queue/q/schedules/${added + position}`,
      value,
    }));
    await aspen.store.write({ kind: "setMulti", pairs });
  }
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

async function fillWaiting(aspen: AspenClient, count: number): Promise<void> {
  for (let added = 0; added < count; added += BATCH_JOBS) {
    await aspen.queue("q").addMany(repeat(Math.min(BATCH_JOBS, count - added), () => JOB));
  }
}

async function runSleepers(aspen: AspenClient, order: Extract<Order, { kind: "runSleepers" }>): Promise<void> {
  const queue = aspen.queue("q");
  let endedCount = 0;
  queue.work(
    async (_, context) => {
      const pause = context.sleep("pause", order.sleepMs);
      await (order.hasStep ? Promise.all([pause, context.step("work", () => 1)]) : pause);
      endedCount += 1;
    },
    { concurrency: SLEEPERS_CONCURRENCY },
  );
  await queue.untilEmpty();
  if (endedCount !== order.count) throw new Error(`${endedCount} handlers have ended for ${order.count} jobs`);
}
