/** Faults of timers that are described in the issues and bug fixes of Restate, Inngest, DBOS and Temporal. */
import { expect, test } from "vitest";
import { sleep as wait } from "../queue-world.ts";
import { LONG_MS, MINUTE_MS, withJob } from "../sleep-world.ts";

const DAY_MS = 86_400_000;
const KEPT = /settings|completed|cancelled|ended-ids/;

test("dbos-inc/dbos-transact-ts#1200: a sleep does not hold up a shutdown", async () => {
  const { world, client, work, pass } = await withJob();
  work(({ sleep }) => sleep("s", 5 * MINUTE_MS));
  await pass(1);
  await world.settle(client.co.close(), 0);
  expect(await world.client().co.queue("q").get("a")).toMatchObject({ state: "delayed", attempts: 0 });
});

test.for(["in the queue", "in its worker"])(
  "dbos-inc/dbos-transact-ts#1186: a job that waits %s sleeps longer than a timer of Node.js can",
  async (place) => {
    const { world, client, work, result } = await withJob();
    const { setTimer } = client.clock;
    let longestMs = 0;
    client.clock.setTimer = (ms, callback) => ((longestMs = Math.max(longestMs, ms)), setTimer(ms, callback));
    const nap = ({ sleep }) => sleep("s", 2 ** 31 + 1).then(() => world.clock.nowMs());
    work((context) => (place === "in the queue" ? nap(context) : context.step("outer", () => nap(context))), {
      ttlMs: 2 ** 31 - 1,
    });
    await world.advance(MINUTE_MS);
    // The process is stopped for most of the time, which saves the test from running the worker's routine checks.
    client.pause();
    await world.advance(2 ** 31 - 2 * MINUTE_MS);
    client.resume();
    expect(await result()).toBe(2 ** 31 + 1);
    expect(longestMs).toBeLessThan(2 ** 31);
  },
);

test("inngest/inngest-js#1619: a sleep keeps its fractions of a second", async () => {
  const { world, work, result } = await withJob();
  work(async ({ sleep, step }) => {
    const times = [];
    for (const ms of [500, 1_500, 0.5]) {
      await sleep(`sleep ${ms}`, ms);
      times.push(await step(`after ${ms}`, () => world.clock.nowMs()));
    }
    return times;
  });
  expect(await result()).toEqual([500, 2_000, 2_001]);
});

test("inngest/inngest-js#220: a date that is computed anew in each run names the same sleep", async () => {
  const { world, work, result } = await withJob();
  work(({ sleep }) =>
    Promise.all([sleep("date", new Date(world.clock.wallMs() + 3 * MINUTE_MS)), sleep("other", 2 * MINUTE_MS)]),
  );
  await result();
  expect(world.clock.nowMs()).toBe(3 * MINUTE_MS);
});

test("inngest/inngest#609: the attempts of a step before a sleep do not count for the step after it", async () => {
  const { work, result } = await withJob({ attempts: 1 });
  let calls = 0;
  const flaky = () => (++calls % 3 === 0 ? calls : Promise.reject(new Error("no")));
  work(async ({ sleep, step }) => {
    await step("before", flaky, { attempts: 3 });
    await sleep("s", LONG_MS);
    return step("after", flaky, { attempts: 3 });
  });
  expect(await result()).toBe(6);
});

test("inngest/inngest-js#1295: a replay ends the members of a race in their first order", async () => {
  const { world, work, result } = await withJob();
  const winners = [];
  work(async ({ sleep, step }) => {
    const slow = step("slow", () => wait(world, 2_000).then(() => "step"));
    winners.push(await Promise.race([slow, sleep("limit", 1_000).then(() => "sleep")]));
    await sleep("later", LONG_MS);
  });
  await result();
  expect(winners).toEqual(["sleep", "sleep"]);
});

test("restatedev/sdk-typescript#122: a job is not suspended while a step runs", async () => {
  const { world, queue, work, pass, result, note, events } = await withJob();
  work(({ sleep, step }) =>
    Promise.all([sleep("s", 5 * MINUTE_MS), step("slow", () => (note("effect"), wait(world, 2 * MINUTE_MS)))]),
  );
  for (const state of ["active", "delayed"]) {
    await pass(1.5);
    expect((await queue.get("a")).state).toBe(state);
  }
  await result();
  expect(events).toEqual(["effect at 0"]);
});

test("restatedev/restate#1029: the sleep of a cancelled job never ends, not even for the next job with its id", async () => {
  const { world, queue, work, pass, result, note, events, errors } = await withJob();
  work(({ sleep, step }, job) => step("outer", () => sleep("s", 3 * MINUTE_MS)).finally(() => note(job)));
  await pass(1);
  await world.settle(queue.cancel("a"));
  await world.settle(queue.add("next", { id: "a" }));
  await result();
  expect([events, errors]).toEqual([["next at 4"], []]);
});

test("temporalio/sdk-php#625: a job can be cancelled while its sleep ends and no worker runs", async () => {
  const { world, queue, work, pass, note, events } = await withJob();
  const handle = ({ sleep }) => sleep("s", 2 * MINUTE_MS).finally(() => note("end"));
  const first = work(handle);
  await pass(1);
  await world.settle(first.close());
  await pass(1);
  expect(await world.settle(queue.cancel("a"))).toBe(true);
  const second = work(handle);
  await pass(5);
  await world.settle(second.close());
  expect(events).toEqual([]);
  await world.expectClean(KEPT);
});

test("temporalio/sdk-typescript#363: a sleep that has lost a race leaves no timer and no key", async () => {
  const { world, work, result } = await withJob();
  const worker = work(({ sleep, step }) => Promise.race([sleep("limit", DAY_MS), step("s", () => wait(world, 10))]));
  await result();
  await world.settle(worker.close());
  expect(world.clock.nowMs()).toBe(10);
  await world.expectClean(KEPT);
});

test("temporalio/features#194: a sleep of no time ends at once, and stays over when its time changes", async () => {
  const { world, work, result } = await withJob();
  work(async ({ sleep }) => {
    for (const [index, time] of [0, -5, new Date(world.clock.wallMs() - 1)].entries()) {
      await sleep(`none ${index}`, world.clock.nowMs() === 0 ? time : DAY_MS);
    }
    await sleep("last", LONG_MS);
  });
  await result();
  expect(world.clock.nowMs()).toBe(LONG_MS);
});
