/**
 * Jobs in the middle of their steps and sleeps, as releases from 0.6.0 on store them. The release has run the handlers
 * below with steps that returned "stored", or threw where a comment says so. Now every step would return "ran now".
 */
import type { AspenClient, JobContext } from "@aspenjs/embedded";
import { expect } from "vitest";

const DAY_MS = 86_400_000;
const RETRIES = { attempts: 2, backoff: { delayMs: DAY_MS, delayMsMax: DAY_MS } };

type Client = Pick<AspenClient, "queue">;
type Handler = (context: JobContext, act: () => string, aspen: Client) => Promise<unknown>;

/** The handler of each job in the queue "journals", by the job's id. */
const HANDLERS: Readonly<Record<string, Handler>> = {
  parallel: ({ step, sleep }, act) =>
    Promise.all([1, 2].map((days) => sleep(`day ${days}`, days * DAY_MS).then(() => step(`after ${days}`, act)))),
  /** Both sleeps of the race are over, and the second one ended first. */
  race: async ({ sleep }) => {
    const runners = [sleep("slow", 1_000).then(() => "slow"), sleep("fast", 1).then(() => "fast")];
    const winner = await Promise.race(runners);
    await Promise.all(runners);
    await sleep("rest", DAY_MS);
    return winner;
  },
  /** The step has thrown. */
  caught: async ({ step, sleep }, act) => {
    const error = await step("charge", act).catch((thrown: unknown) => thrown);
    await sleep("rest", DAY_MS);
    return error instanceof RangeError ? [error.message, Reflect.get(error, "code"), String(error.cause)] : error;
  },
  /** The step has thrown once, so it has one attempt left. */
  retried: ({ step }) => step("charge", () => Promise.reject(new Error("busy")), RETRIES).catch(String),
  /** The child was removed after it had ended, so only the journal has its result. */
  parent: async ({ sleep }, _, aspen) => {
    const result = await aspen.queue("children").result("child");
    await sleep("rest", DAY_MS);
    return result;
  },
  /** The step began after work that the worker could not see, while the sleep was under way. */
  late: async ({ step, sleep }, act) => {
    const late = new Promise((resolve) => setTimeout(resolve, 200)).then(() => step("late", act));
    return (await Promise.all([late, sleep("rest", DAY_MS)]))[0];
  },
  /** The sleep was woken while the queue had no worker. */
  woken: async ({ step, sleep }, act) => {
    const before = await step("before", act);
    await sleep("rest", DAY_MS);
    return [before, await step("after", act)];
  },
};

/**
 * @param aspen a client whose wall clock stands at `asleepAtMs`
 * @param asleepAtMs when the job "parallel" began its sleeps
 */
export async function expectJournals(aspen: Client, asleepAtMs: number, release: string): Promise<void> {
  const queue = aspen.queue("journals");
  const sleeps = async () =>
    (await queue.get("parallel"))?.sleeps?.map(({ name, untilMs }) => [name, (untilMs - asleepAtMs) / DAY_MS]);
  // In the sample of 0.8.0, the worker was closed while "late" was still in memory, so that job is due for a replay.
  const waiting = release === "0.8.0" ? 2 : 1;
  expect(await queue.counts()).toEqual({ waiting, delayed: 7 - waiting, active: 0, dead: 0 });
  expect(await sleeps()).toEqual([1, 2].map((days) => [`day ${days}`, expect.closeTo(days, 4)]));

  await using _worker = queue.work((_, context) => HANDLERS[context.id]?.(context, () => "ran now", aspen));
  expect(await queue.result("woken")).toEqual(["stored", "ran now"]);

  expect(await queue.wake("parallel", { sleep: "day 1" })).toBe(true);
  await expect
    .poll(() => queue.get("parallel"), { timeout: 60_000 })
    .toMatchObject({ state: "delayed", sleeps: [{ name: "day 2" }] });

  const finish = (id: string, sleep: string | false = "rest") => queue.wake(id, { sleep }).then(() => queue.result(id));
  expect(await finish("parallel", "day 2")).toEqual(["ran now", "ran now"]);
  expect(await finish("race")).toBe("fast");
  expect(await finish("caught")).toEqual(["card declined", 402, "Error: no funds"]);
  expect(await finish("retried", false)).toBe("Error: busy");
  expect(await finish("parent")).toBe("stored");
  expect(await finish("late")).toBe("stored");
}
