/** Readers and workers whose estimate of the cluster's time is wrong. */
import { expect, test } from "vitest";
import { setUp, sleep } from "./queue-world.ts";

const DAY_MS = 86_400_000;

test.for([1, 5_000])("a woken job is waiting for a reader whose wall clock is %i ms behind", async (behindMs) => {
  const { world, queue } = setUp();
  await world.settle(queue.addMany(["woken", "late"], (id) => ({ id, delayMs: DAY_MS })));
  await world.advance(10_000);
  await world.settle(queue.wake("woken"));
  const reader = world.client();
  reader.wallOffsetMs = -behindMs;
  const idsIn = async (state) => (await world.settle(reader.co.queue("q").list(state))).jobs.map(({ id }) => id);
  expect([await idsIn("waiting"), await idsIn("delayed")]).toEqual([["woken"], ["late"]]);
});

test("a reader whose wall clock is behind counts a backlog as waiting, with few reads and no write", async () => {
  const { world, queue } = setUp();
  await world.settle(queue.add("late", { delayMs: DAY_MS }));
  for (let count = 0; count < 500; count += 1) {
    await world.advance(7);
    await world.settle(queue.add(count));
  }
  await world.settle(queue.add("soon", { delayMs: 50 }));
  const reader = world.client();
  reader.wallOffsetMs = -60_000;
  expect(await world.settle(reader.co.queue("q").count("waiting"))).toBe(500);
  expect(reader.calls.length).toBeLessThan(60);
  expect(reader.calls.filter(({ method }) => method === "write")).toEqual([]);
});

test("a count does not keep following the jobs that are added meanwhile", async () => {
  const { world, queue } = setUp();
  await world.settle(queue.add("late", { delayMs: DAY_MS }));
  const reader = world.client();
  reader.intercept = async (_, apply) => {
    await sleep(world, 5);
    if (reader.calls.length < 100) await queue.add("new");
    return apply();
  };
  await world.settle(reader.co.queue("q").count("delayed"));
  expect(reader.calls.length).toBeLessThan(10);
});

test("the newest completed job is kept although the worker has set its estimate of the cluster's time back", async () => {
  const { world, client, queue, drain } = setUp({ keep: { completed: { count: 1 } } });
  await world.settle(queue.addMany(["first", "second"], (id) => ({ id })));
  // The worker's clock gains 50 ms on the cluster's during the first job, as it can during an election.
  await drain(() => void (client.clock.nowMs = () => world.clock.nowMs() + 50), { concurrency: 1 });
  expect((await world.settle(queue.list("completed"))).jobs.map(({ id }) => id)).toEqual(["second"]);
});
