/** Workers and callers that act on what was true a moment ago. */
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const LONG_MS = 1_000_000;
const fail = () => Promise.reject(new Error("it fails"));

test("a stored step does not run again in a worker that has not noticed the cancellation", async () => {
  const { world, client, queue } = setUp({ backoff: { delayMs: 1 } });
  const { watch } = client.store;
  client.store.watch = (...given) => sleep(world, 500).then(() => watch(...given));
  const seen = [];
  await world.settle(queue.add(1, { id: "a" }));
  queue.work(async (_, { step, attempt }) => {
    seen.push(attempt);
    await sleep(world, 50);
    await step("charge", () => seen.push("charge"));
    await fail();
  }, QUIET);
  await world.advance(75);
  expect(await world.settle(world.client().co.queue("q").cancel("a"))).toBe(true);
  await world.advance(2_000);
  expect(seen).toEqual([1, "charge", 2]);
});

test("a dead job is found whenever it is retried during the search", async () => {
  for (let callCount = 1; callCount <= 12; callCount += 1) {
    const { world, queue, drain } = setUp({ attempts: 1 });
    const { id } = await world.settle(queue.add(1));
    await drain(fail);
    const reader = world.client();
    reader.intercept = async (_, apply) => {
      if (reader.calls.length === callCount) await queue.dead.retry(id);
      return apply();
    };
    expect(await world.settle(reader.co.queue("q").get(id)), `at call ${callCount}`).toMatchObject({ id });
  }
});

test("a job whose transaction had a conflict, and which was cancelled then, is not announced as completed", async () => {
  const { world, client, queue } = setUp();
  const seen = [];
  await world.settle(queue.add(1, { id: "a" }));
  const handle = async (_, { tx }) => {
    await tx.get("k");
    await world.store.write({ kind: "set", key: "k", value: Uint8Array.of(49) });
    client.intercept = async (_call, apply) => {
      await apply();
      client.intercept = undefined;
      seen.push(await world.client().co.queue("q").cancel("a"));
      throw new AspenError("timeout", "the response is lost");
    };
  };
  queue.work(handle, { onComplete: () => seen.push("completed") });
  await world.advance(5_000);
  expect(seen).toEqual([true]);
});

test("a wake-up ends only one snooze while the cluster is full", async () => {
  const { world, client, queue } = setUp();
  let runCount = 0;
  await world.settle(queue.add(1, { id: "a" }));
  queue.work(async (_, { snooze }) => {
    runCount += 1;
    await sleep(world, 10);
    snooze(LONG_MS);
  }, QUIET);
  await world.advance(5);
  await world.settle(queue.wake("a"));
  const full = new AspenError("resource_exhausted", "it is full", { retryable: false, details: { limit: 1 } });
  client.intercept = ({ command }, apply) =>
    command?.success?.some(({ kind }) => kind === "append") ? Promise.reject(full) : apply();
  await world.advance(5_000);
  expect(runCount).toBe(2);
});

test("a snooze lasts its time although the worker had to take the job back", async () => {
  const { world, client, queue } = setUp();
  let runCount = 0;
  await world.settle(queue.addMany([1, 2]));
  queue.work(async (_, { snooze }) => {
    runCount += 1;
    await sleep(world, 100);
    snooze(LONG_MS);
  });
  await world.advance(5);
  // It returns the first job to the wait queue, and has no slot for it.
  const busy = world.client().co.queue("q");
  busy.work(() => sleep(world, LONG_MS));
  client.pause();
  await world.advance(15_000);
  client.resume();
  await world.advance(5_000);
  expect(runCount).toBe(1);
});

test("a cancellation succeeds although its trimming meets an outage", async () => {
  const { world, client, queue } = setUp({ keep: { completed: { count: 5 } } });
  await world.settle(queue.add(1, { id: "a" }));
  client.intercept = async (_, apply) => {
    if ((await world.keys("coordination/queue/q/cancelled/")).length === 0) return apply();
    throw new AspenError("unavailable", "there is no leader", { details: { outcome: "not_applied" } });
  };
  expect(await world.settle(queue.cancel("a"))).toBe(true);
});

test("a dead job expires although the worker that made it dead has closed", async () => {
  const options = { attempts: 1, keep: { dead: { ageMs: 5_000 } } };
  const { world, queue } = setUp(options);
  await world.settle(queue.add(1));
  const first = queue.work(() => sleep(world, 2_000).then(fail), QUIET);
  await world.advance(5);
  world.client().co.queue("q", options).work(fail);
  await world.settle(first.close());
  expect(await world.settle(queue.count("dead"))).toBe(1);
  await world.advance(LONG_MS);
  expect(await world.settle(queue.count("dead"))).toBe(0);
});

test("a claim that only moves the next job of a group to its place in the wait queue does not count towards the rate limit", async () => {
  const { world, queue } = setUp();
  let runCount = 0;
  await world.settle(
    queue.addMany(
      Array.from({ length: 50 }, () => 1),
      { group: "g" },
    ),
  );
  queue.work(() => (runCount += 1), { rateLimit: { limit: 10, perMs: 1_000 } });
  await world.advance(1_950);
  expect(runCount).toBe(20);
});

test.each(["acknowledged", "unacknowledged"])(
  "a job runs once although the lease ends again just after the worker's %s write that takes the job back",
  async (how) => {
    const { world, client, queue } = setUp();
    const attempts = [];
    await world.settle(queue.addMany([1, 2]));
    queue.work((_, { attempt }) => sleep(world, 100).then(() => attempts.push(attempt)));
    await world.advance(5);
    const busy = world.client().co.queue("q");
    busy.work(() => sleep(world, LONG_MS));
    client.pause();
    await world.advance(15_000);
    client.intercept = async ({ command }, apply) => {
      const result = await apply();
      if (command?.success?.[0]?.success?.[0]?.kind !== "move") return result;
      client.intercept = undefined;
      const { entry } = await world.store.get({ key: command.compares[0].key });
      await world.store.write({ kind: "leaseRevoke", leaseId: entry.leaseId });
      await sleep(world, 100);
      if (how === "unacknowledged") throw new AspenError("timeout", "the response is lost");
      return result;
    };
    client.resume();
    await world.advance(5_000);
    expect([client.intercept, attempts]).toEqual([undefined, [1]]);
  },
);
