import { expect, test } from "vitest";
import { setUp, sleep } from "./queue-world.ts";

const numbersTo = (length) => Array.from({ length }, (_, number) => number);

/** Returns a client whose writes take different times to reach the store. */
function unevenClient(world, wallOffsetMs = 0) {
  const client = Object.assign(world.client(), { wallOffsetMs });
  let count = 0;
  client.intercept = async ({ method }, apply) => {
    if (method === "write") await sleep(world, [20, 3, 11, 1, 7][count++ % 5]);
    return apply();
  };
  return client.co;
}

const WAYS = [
  (co, job, options) => co.queue("q").add(job, options),
  (co, job, options) => co.queue("q").addMany([job], options),
  (co, job, options) => co.transact((tx) => tx.enqueue(co.queue("q"), job, options)),
  (co, job, options) =>
    co.queue("q", { keep: { completed: { ageMs: 1_000 } } }).add(job, { ...options, id: `${job}`, once: true }),
  (co, job, options) => co.queue("q").add(job, { ...options, id: `${job}`, replace: "next" }),
  (co, job, options) => co.queue("q").add(job, { ...options, group: "g" }),
  (co, job, options) => co.queue("q").add(job, { ...options, group: "h" }),
];

test("QJ3: jobs of one date keep their order, from any call and from clients whose clocks differ", async () => {
  const { world, drain } = setUp();
  const clients = [0, 80, -60].map((offsetMs) => unevenClient(world, offsetMs));
  const runAt = world.clock.wallMs() + 10_000;
  for (const job of numbersTo(42)) await world.settle(WAYS[job % WAYS.length](clients[job % 3], job, { runAt }));
  const runs = await drain((job) => ({ job, lateMs: world.clock.wallMs() - runAt }));
  expect(runs.map(({ job }) => job)).toEqual(numbersTo(42));
  expect(runs.filter(({ lateMs }) => lateMs < 0 || lateMs > 100)).toEqual([]);
  await world.advance(12_000);
  // The worker has stored the `keep` that `once` needs.
  await world.store.write({ kind: "delete", key: "coordination/queue/q/settings" });
  await world.expectClean();
});

test("QJ3: jobs keep their order while their date passes", async () => {
  const { world, client, queue, drain } = setUp();
  const runAt = world.clock.wallMs() + 100;
  await world.settle(unevenClient(world).queue("q").add(0, { runAt }));
  for (const job of numbersTo(40).slice(1)) await world.settle(queue.add(job, { runAt })).then(() => world.advance(3));
  await world.settle(queue.add(40, { runAt: client.clock.wallMs() }));
  expect(await queue.counts()).toMatchObject({ waiting: 41, delayed: 0 });
  expect(await drain()).toEqual(numbersTo(41));
});

test("QJ3: a successor and the job of a handler keep their places", async () => {
  const { world, queue, drain } = setUp();
  const runAt = world.clock.wallMs() + 10_000;
  await world.settle(queue.add(0, { id: "a" }));
  const seen = await drain(async (job, { tx }) => {
    if (job !== 0) return job;
    await queue.add(1, { id: "a", replace: "next", runAt });
    await unevenClient(world).queue("q").add(2, { runAt });
    tx.enqueue(queue, 3, { runAt });
    return job;
  });
  expect(seen).toEqual(numbersTo(4));
});

test("calls with and without a date share their writes, and an aborted one adds nothing", async () => {
  const { world, client, queue, drain } = setUp();
  const runAt = world.clock.wallMs() + 10_000;
  const aborting = new AbortController();
  const aborted = queue.add("aborted", { runAt, signal: aborting.signal }).catch(({ details }) => details.outcome);
  const calls = numbersTo(1_200).map((job) => queue.add(job, job % 2 === 0 ? { runAt } : {}));
  aborting.abort();
  const added = await world.settle(Promise.all(calls));
  expect([await aborted, client.calls.length]).toEqual(["not_applied", 5]);
  expect(await queue.get(added[4].id)).toMatchObject({ job: 4, state: "delayed", dueAtMs: runAt });
  expect(await drain()).toEqual(numbersTo(1_200).toSorted((left, right) => (right % 2) - (left % 2)));
});

test.for([-60_000, 60_000])("a clock that was wrong by %i ms does not move later jobs", async (offsetMs) => {
  const { world, queue, drain } = setUp();
  const runAt = world.clock.wallMs() + 100_000;
  await world.settle(unevenClient(world, offsetMs).queue("q").add("wrong", { runAt }));
  await world.settle(queue.add("right", { runAt }));
  expect(await drain((job) => [job, world.clock.wallMs()])).toContainEqual(["right", runAt]);
});
