/** What closing a client does to the handlers that run (QA3). */
import { expect, test } from "vitest";
import { QUIET, setUp, sleep } from "./queue-world.ts";

test("close lets a handler finish that needs four more seconds, and resolves right afterwards", async () => {
  const { world, client, queue } = setUp();
  const sent = [];
  await world.settle(queue.addMany(["ada", "bob"]));
  queue.work(async (to, { step }) => {
    await step("render", () => sleep(world, 4_000));
    await client.co.withLock("mail", () => step("send", () => sent.push(to)));
  });
  await world.advance(10);
  await world.settle(client.co.close(), 4_100);
  const { jobs } = await world.settle(world.client().co.queue("q").list("waiting"));
  expect([sent, jobs.map(({ job }) => job)]).toEqual([["ada"], ["bob"]]);
});

test("close aborts a handler after five seconds, and returns its job without using an attempt", async () => {
  const { world, client, queue } = setUp();
  let abortedAtMs;
  const { id } = await world.settle(queue.add("job"));
  queue.work((_, { signal }) => {
    signal.addEventListener("abort", () => (abortedAtMs = world.clock.nowMs()));
    return new Promise(() => undefined);
  });
  await world.advance(10);
  const startMs = world.clock.nowMs();
  await world.settle(client.co.close(), 5_100);
  expect(abortedAtMs - startMs).toBe(5_000);
  expect(await world.settle(world.client().co.queue("q").get(id))).toMatchObject({ state: "waiting", attempts: 0 });
});

test("in an outage, an idle worker does not use the time that is meant for handlers", async () => {
  const { world, client, queue } = setUp();
  queue.work(() => undefined, QUIET);
  await world.advance(1_000);
  client.cutOff();
  const startMs = world.clock.nowMs();
  await world.settle(client.co.close());
  expect(world.clock.nowMs() - startMs).toBeLessThanOrEqual(4_000);
});
