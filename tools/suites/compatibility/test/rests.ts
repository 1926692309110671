/**
 * Jobs that waited when the process of a release from 0.7.0 on was killed. Those with a wait of up to a minute were still
 * in its worker, with a record under `rests/`. The release has run the handlers below with steps that returned "stored",
 * except for "charge", which has thrown once. Now "charge" throws again, and every other step returns "ran now".
 */
import type { AspenClient, JobContext } from "@aspenjs/embedded";
import { expect } from "vitest";

/** The test waits for the end of a timed wait, and wakes the others. */
const TIMED_MS = 12_000;
const SHORT_MS = 59_000;
const LONG_MS = 86_400_000;

type Handler = (context: JobContext, run: (name: string) => string) => Promise<unknown>;

function sleeping(delayMs: number): Handler {
  return ({ sleep }) => sleep("rest", delayMs).then(() => "slept");
}

function retrying(delayMs: number): Handler {
  const options = { attempts: 2, backoff: { delayMs, delayMsMax: delayMs } };
  return ({ step }, run) => step("charge", () => run("charge"), options).catch(String);
}

/** What each job in the queue "rests" does between its steps "before" and "after", by the job's id. */
const WAITS: Readonly<Record<string, Handler>> = {
  "long sleep": sleeping(LONG_MS),
  "long backoff": retrying(LONG_MS),
  "short sleep": sleeping(SHORT_MS),
  "short backoff": retrying(SHORT_MS),
  /** The sleep races work that the worker cannot see, so the job stayed in the worker. */
  race: ({ sleep }) => Promise.race([sleep("rest", LONG_MS).then(() => "slept"), new Promise(() => {})]),
  /** A job that sleeps inside a step stays active, so the kill has cost it an attempt. */
  "in step": ({ step, sleep }) => step("outer", () => sleep("rest", SHORT_MS).then(() => "slept")),
  "timed sleep": sleeping(TIMED_MS),
  "timed backoff": retrying(TIMED_MS),
};

async function handle(context: JobContext, run: (name: string) => string): Promise<unknown[]> {
  const before = await context.step("before", () => run("before"));
  const waited = await WAITS[context.id]?.(context, run);
  return [before, waited, await context.step("after", () => run("after")), context.attempt];
}

export async function expectRests(aspen: Pick<AspenClient, "queue">): Promise<void> {
  const queue = aspen.queue("rests");
  const ids = Object.keys(WAITS);
  const untimed = ids.filter((id) => !id.startsWith("timed"));
  const states = await Promise.all(untimed.map(async (id) => [id, (await queue.get(id))?.state]));
  expect(states).toEqual(untimed.map((id) => [id, id === "in step" ? "active" : "delayed"]));
  // This job is woken while it still has its record, and the others after a worker has put them into the line.
  expect(await queue.wake("short sleep", { sleep: "rest" })).toBe(true);

  const calls: string[] = [];
  await using _worker = queue.work((_, context) =>
    handle(context, (name) => {
      calls.push(`${context.id}: ${name}`);
      if (name === "charge") throw new Error("busy again");
      return "ran now";
    }),
  );
  const slept = ["stored", "slept", "ran now", 1];
  const retried = ["stored", "Error: busy again", "ran now", 1];
  expect(await queue.result("short sleep")).toEqual(slept);
  expect(await queue.result("timed sleep")).toEqual(slept);
  expect(await queue.result("timed backoff")).toEqual(retried);
  expect(calls.filter((call) => /^(?:long|race)/.test(call))).toEqual([]);

  const finish = (id: string) =>
    queue.wake(id, id.endsWith("backoff") ? {} : { sleep: "rest" }).then(() => queue.result(id));
  expect(await finish("short backoff")).toEqual(retried);
  expect(await finish("in step")).toEqual(slept.with(-1, 2));
  expect(await finish("long sleep")).toEqual(slept);
  expect(await finish("long backoff")).toEqual(retried);
  expect(await finish("race")).toEqual(slept);
  const callsOf = (id: string) => [`${id}: after`, ...(id.endsWith("backoff") ? [`${id}: charge`] : [])];
  expect(calls.toSorted()).toEqual(ids.flatMap(callsOf).toSorted());
}
