import { AspenError } from "@aspenjs/runtime";
import { expect, test, vi } from "vitest";
import { QUIET, setUp } from "./queue-world.ts";

const COUNT = 600;
const NUMBERS = Array.from({ length: COUNT }, (_, number) => number);
const STAGED = "coordination/queue/q/staged-ids/";
const FULL = new AspenError("resource_exhausted", "the store is full", {
  retryable: false,
  details: { limit: "quota" },
});

/** Adds a parent, and returns its handler, which adds more jobs than fit into a commit with the keys of their ids. */
async function setUpParent(optionsOf = (_number) => ({})) {
  const setting = setUp();
  const { world, client, queue } = setting;
  const children = client.co.queue("children");
  await world.settle(queue.add("parent"));
  const handler = vi.fn<(job, context) => void>((_, { tx }) => {
    for (const number of NUMBERS) tx.enqueue(children, number, optionsOf(number));
  });
  const runChildren = async () => {
    const runs = [];
    const worker = children.work((job) => void runs.push(job), QUIET);
    await world.settle(children.untilEmpty().then(() => worker.close()));
    return runs;
  };
  return { ...setting, children, handler, runChildren };
}

/** Calls `before` ahead of the first write that moves staged keys into place. */
function beforeCommit(client, before): void {
  let isFirst = true;
  client.intercept = async ({ command }, apply) => {
    const isCommit = isFirst && JSON.stringify(command ?? "").includes('"to":"coordination/queue/children/job-ids/"');
    if (!isCommit) return apply();
    isFirst = false;
    await before();
    return apply();
  };
}

test("QI4: the jobs of a large commit keep their order among those with ids and groups", async () => {
  const special = { 10: { id: "own" }, 20: { group: "g" }, 30: { id: "new", replace: "always" }, 40: { priority: 1 } };
  const { world, drain, children, handler, runChildren } = await setUpParent((number) => special[number]);
  await world.settle(children.addMany(["first", "replaced"], (job) => ({ id: job === "first" ? "first" : "new" })));
  await drain(handler);
  await world.settle(children.add("last"));
  const { jobs } = await world.settle(children.list("waiting", { limit: 1_000 }));
  for (const { id, job } of jobs) expect(await world.settle(children.get(id))).toMatchObject({ id, job });
  expect(await runChildren()).toEqual([40, "first", ...NUMBERS.filter((number) => number !== 40), "last"]);
  await world.expectClean();
});

test("QI4: a large commit keeps the delays of its jobs", async () => {
  const { world, drain, children, handler } = await setUpParent((number) => ({ delayMs: (number % 2) * 60_000 }));
  await drain(handler);
  await world.advance(59_000);
  expect(await world.settle(children.counts())).toMatchObject({ waiting: COUNT / 2, delayed: COUNT / 2 });
  await world.advance(1_001);
  expect(await world.settle(children.counts())).toMatchObject({ waiting: COUNT, delayed: 0 });
});

test("QI4: a large commit puts each id into its own queue", async () => {
  const { world, client, queue, drain } = setUp();
  const targets = ["a", "b"].map((name) => client.co.queue(name));
  await world.settle(queue.add("parent"));
  await drain((_, { tx }) => NUMBERS.forEach((number) => tx.enqueue(targets[number % 2], number)));
  for (const target of targets) {
    const { jobs } = await world.settle(target.list("waiting", { limit: 1_000 }));
    const cancelled = await world.settle(Promise.all(jobs.map(({ id }) => target.cancel(id))));
    expect(cancelled).toEqual(Array(COUNT / 2).fill(true));
  }
  await world.expectClean();
});

test("QI4: keys that are deleted before the commit are staged again, without another run", async () => {
  const { world, client, drain, handler, runChildren } = await setUpParent();
  beforeCommit(client, async () => {
    const [key] = await world.keys(STAGED);
    await world.store.write({ kind: "delete", key });
  });
  await drain(handler);
  expect(handler).toHaveBeenCalledOnce();
  expect(await world.keys("coordination/queue/children/job-ids/")).toHaveLength(COUNT);
  expect(await runChildren()).toEqual(NUMBERS);
  await world.expectClean();
});

test("QI4: a run after a conflict replaces the staged keys of the run before", async () => {
  const { world, client, drain, handler, runChildren } = await setUpParent();
  beforeCommit(client, () => world.store.write({ kind: "set", key: "read", value: new Uint8Array() }));
  await drain(async (job, context) => handler(job, (await context.tx.get("read"), context)));
  expect(handler).toHaveBeenCalledTimes(2);
  expect(await world.keys(STAGED)).toEqual([]);
  expect(await runChildren()).toEqual(NUMBERS);
});

test("QI4: a job that is cancelled before its commit adds nothing, and the next worker deletes its keys", async () => {
  const { world, client, queue, drain, handler } = await setUpParent();
  const [{ id }] = (await world.settle(queue.list("waiting"))).jobs;
  beforeCommit(client, () => world.client().co.queue("q").cancel(id));
  await drain(handler);
  expect(await world.keys("coordination/queue/children/")).toEqual([]);
  expect(await world.keys(STAGED)).toHaveLength(COUNT);
  const worker = queue.work(handler, QUIET);
  await world.advance(1_000);
  await world.settle(worker.close());
  await world.expectClean();
});

test("QI4: a full store holds a large commit up, which is reported and uses no attempt", async () => {
  const { world, client, queue, handler, runChildren } = await setUpParent();
  const untilMs = world.clock.nowMs() + 3_500;
  client.intercept = ({ command }, apply) =>
    world.clock.nowMs() < untilMs && JSON.stringify(command ?? "").includes(STAGED) ? Promise.reject(FULL) : apply();
  const errors = [];
  queue.work(handler, { onError: (error) => void errors.push(error.code) });
  await world.settle(queue.untilEmpty());
  expect([errors, handler.mock.calls.length]).toEqual([["resource_exhausted"], 1]);
  expect(await runChildren()).toEqual(NUMBERS);
});

test("a handler that adds more jobs than any transaction takes fails, and is told the limit", async () => {
  const { world, client, queue, drain } = setUp();
  await world.settle(queue.add("parent", { attempts: 1 }));
  await drain((_, { tx }) => {
    for (let number = 0; number < 1_500; number += 1) tx.enqueue(client.co.queue("children"), number);
  });
  expect(await world.settle(queue.dead.list())).toMatchObject([{ error: expect.stringContaining("about 1,000 jobs") }]);
  expect(await world.keys("coordination/queue/children/")).toEqual([]);
});
