/** Faults that users of other queues have reported about deploys, debouncing, retention and durable sleep. */
import { expect, test } from "vitest";
import { QUIET, setUp, sleep } from "../queue-world.ts";

const HOUR_MS = 3_600_000;

test("taskforcesh/bullmq#834, OptimalBits/bull#1615: a closing worker records jobs that outlast its lease time", async () => {
  const { world, queue } = setUp({ attempts: 1 });
  await world.settle(queue.addMany(["good", "bad"]));
  const handle = (job) => sleep(world, 60_000).then(() => job === "good" || Promise.reject(new Error("no")));
  const worker = queue.work(handle, { ...QUIET, concurrency: 2 });
  await world.advance(100);
  await world.settle(worker.close(), 61_000);
  expect(await queue.counts()).toMatchObject({ active: 0, waiting: 0, dead: 1 });
});

test("taskforcesh/bullmq#425, #2714: a forced close returns long jobs, whose later progress is no error", async () => {
  const { world, client, queue } = setUp({ attempts: 1 });
  await world.settle(queue.add(1, { id: "a" }));
  const errors = [];
  queue.work((_, { progress }) => sleep(world, HOUR_MS).then(() => progress(1)), {
    onError: (error) => errors.push(error),
  });
  await world.advance(100);
  await world.settle(client.co.close(), 6_000);
  await world.advance(HOUR_MS);
  expect([errors, await world.client().co.queue("q").get("a")]).toMatchObject([[], { state: "waiting", attempts: 0 }]);
});

test("taskforcesh/bullmq#4163: a worker closes although its jobs snooze again and again", async () => {
  const { world, queue } = setUp();
  await world.settle(queue.addMany([1, 2, 3]));
  const worker = queue.work((_, { snooze }) => sleep(world, 10).then(() => snooze(0)));
  await world.advance(105);
  await world.settle(worker.close(), 10);
  expect(await queue.counts()).toMatchObject({ active: 0, waiting: 3 });
});

test("taskforcesh/bullmq#3151, #3427: the last add of an id always leads to a run, whenever it comes", async () => {
  for (let gapMs = 0; gapMs <= 30; gapMs += 1) {
    const { world, queue } = setUp();
    const seen = [];
    queue.work((job) => sleep(world, 20).then(() => seen.push(job)), { concurrency: 2 });
    for (const job of [1, 2, 3, 4]) {
      await Promise.all([queue.add(job, { id: "sync", replace: "next" }), world.advance(gapMs)]);
    }
    await world.settle(queue.untilEmpty());
    expect([seen.at(-1), seen], `${gapMs} ms`).toEqual([4, [...new Set(seen)].toSorted((a, b) => a - b)]);
  }
});

test("taskforcesh/bullmq#3789, #1353: lowered retention limits apply although no further job ends", async () => {
  const { world, queue, drain } = setUp({ attempts: 1, keep: { completed: { count: 50 } } });
  await world.settle(queue.addMany(Array.from({ length: 20 }, (_, job) => job)));
  await drain((job) => job % 2 === 0 || Promise.reject(new Error("no")));
  const keep = { completed: { ageMs: 5_000 }, dead: { count: 2 } };
  world
    .client()
    .co.queue("q", { keep })
    .work(() => undefined);
  await world.advance(10_000);
  expect([await queue.count("completed"), await queue.count("dead")]).toEqual([0, 2]);
});

test("dbos-inc/dbos-transact-java#226: a second add during a sleep neither repeats a step nor extends the sleep", async () => {
  const { world, queue } = setUp();
  const events = [];
  queue.work(async (_, job) => {
    await job.step("create", () => events.push("create"));
    await job.sleep("wait", 30_000);
    events.push("insert");
  });
  for (const _ of [1, 2]) await world.settle(queue.add(1, { id: "14" })).then(() => world.advance(15_010));
  expect(events).toEqual(["create", "insert"]);
});
