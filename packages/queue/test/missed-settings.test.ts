/** Settings that would do nothing are rejected. */
import { describe, expect, test } from "vitest";
import { setUp } from "./queue-world.ts";
import { KEEP } from "./sleep-world.ts";

const ONCE = { id: "order-17", once: true };
const NONE_KEPT = { code: "invalid_request", message: expect.stringMatching(/^once needs.*keep: \{ completed/) };
const WAYS = {
  add: (_, queue) => queue.add("job", ONCE),
  addMany: (_, queue) => queue.addMany(["job"], () => ONCE),
  transact: (co, queue) => co.transact((tx) => tx.enqueue(queue, "job", ONCE)),
};

describe.for(Object.keys(WAYS))("once in %s", (way) => {
  test.for([
    ["the queue has no keep", {}, {}],
    ["the queue keeps only dead jobs", { keep: { dead: { count: 1 } } }, {}],
    ["a worker has stored a count of 0, whatever the producer has", { keep: { completed: { count: 0 } } }, KEEP],
  ])("is rejected if %s", async ([, ofWorker, ofProducer]) => {
    const { world, client, drain } = setUp(ofWorker);
    await drain();
    const queue = client.co.queue("q", ofProducer);
    await expect(world.settle(WAYS[way](client.co, queue))).rejects.toMatchObject(NONE_KEPT);
    expect(await drain()).toEqual([]);
  });

  test.for([
    ["a worker has stored keep", KEEP, {}],
    ["the producer has keep", {}, KEEP],
  ])("runs the job once if only %s", async ([, ofWorker, ofProducer]) => {
    const { world, queue: worked } = setUp(ofWorker);
    let runCount = 0;
    worked.work(() => void (runCount += 1));
    await world.advance(100);
    const { co } = world.client();
    const queue = co.queue("q", ofProducer);
    for (const _delivery of [1, 2]) await world.settle(WAYS[way](co, queue)).then(() => world.advance(5_000));
    expect(runCount).toBe(1);
  });
});

test("a rejected once does not fail the other jobs that are added in the same tick", async () => {
  const { world, queue, drain } = setUp();
  const results = await world.settle(Promise.allSettled([queue.add(1), queue.add(2, ONCE), queue.add(3)]));
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  expect(await drain()).toEqual([1, 3]);
});

test("once in a handler's tx fails the attempt if the target queue keeps nothing", async () => {
  const { world, client, queue, drain } = setUp({ attempts: 1 });
  await world.settle(queue.add("parent"));
  await drain((_, { tx }) => tx.enqueue(client.co.queue("other"), "job", ONCE));
  expect(await world.settle(queue.dead.list())).toMatchObject([{ error: NONE_KEPT.message }]);
});

test.for([
  ["clear with no states", /states is empty/, (queue) => queue.clear({ states: [] })],
  [
    'missed: "all" without overlap',
    /use group/,
    (queue) => queue.schedule("s", { everyMs: 1_000, overlap: false, missed: "all" }, "job"),
  ],
  [
    "a signal for tx.enqueue",
    /signal/,
    (queue, co) => co.transact((tx) => tx.enqueue(queue, "job", { signal: new AbortController().signal })),
  ],
])("%s is rejected", async ([, message, call]) => {
  const { world, client, queue } = setUp();
  const refusal = { code: "invalid_request", message: expect.stringMatching(message) };
  await expect(world.settle(call(queue, client.co))).rejects.toMatchObject(refusal);
});
