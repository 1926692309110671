import { track } from "@aspenjs/test-world";
import { describe, expect, test } from "vitest";
import { listJobs } from "../src/job-listing.ts";
import { describeQueue } from "../src/queue-listing.ts";
import { QUIET, setUp, sleep } from "./queue-world.ts";

const KEEP = { keep: { completed: { count: 100 } } };
const NEXT = { id: "a/id", replace: "next" };
const { id } = NEXT;

/** The job "first" runs for a second, and "second" is its successor. */
async function setUpSuccessor(handle = (job) => job, options = {}) {
  const setup = setUp({ ...KEEP, attempts: 2 });
  const { world, queue } = setup;
  const seen = [];
  const handler = async (job, context) => {
    seen.push(job);
    await sleep(world, 1_000);
    return handle(job, context);
  };
  const worked = world.client().co.queue("q");
  worked.work((job, context) => handler(job, { context, worked }), QUIET);
  await world.settle(queue.add("first", NEXT));
  await world.advance();
  const first = track(queue.result(id));
  await world.settle(queue.add("second", { ...NEXT, ...options }));
  const finish = () => world.settle(queue.untilEmpty()).then(() => world.advance(10).then(() => seen));
  return { ...setup, first, finish };
}

describe("QJ1: a successor", () => {
  test("is in get, the counts and the listings", async () => {
    const { world, client, queue } = await setUpSuccessor();
    const successor = { id, job: "second", state: "waiting", attempts: 0 };
    await world.settle(queue.add("plain"));
    expect(await queue.get(id)).toMatchObject({ job: "first", state: "active", successor });
    const counts = { waiting: 2, delayed: 0, active: 1, dead: 0 };
    expect([await queue.counts(), await queue.count("waiting")]).toEqual([counts, 2]);
    expect(await describeQueue(client.store, "q")).toMatchObject(counts);
    const { next: after } = await queue.list("waiting", { limit: 1 });
    expect(await queue.list("waiting", { limit: 1, after })).toMatchObject({ jobs: [successor], next: undefined });
    expect(await Array.fromAsync(listJobs(client.store, "q"))).toMatchObject([{ id }, {}, { id, state: "waiting" }]);
  });

  test.for([
    ["remove", (queue) => queue.remove(id), true, "not_found"],
    ["clear", (queue) => queue.clear(), 1, "not_found"],
    ["clear of all", (queue) => queue.clear({ states: ["active", "waiting"] }), 2, "not_found"],
    ["cancel", (queue) => queue.cancel(id), true, "conflict"],
  ])("is ended by %s", async ([, end, response, code]) => {
    const { world, queue, finish } = await setUpSuccessor();
    const result = track(queue.result(id));
    await world.advance();
    expect(await world.settle(end(queue))).toBe(response);
    expect([await finish(), result.error?.code]).toEqual([["first"], code]);
    expect(await world.keys("coordination/queue/q/successors/")).toEqual([]);
  });

  test.for([
    [{ states: ["active"] }, 1],
    [{ states: ["waiting"] }, 0],
    [{ olderThanMs: 500 }, 0],
  ])("with a delay outlasts clear(%j)", async ([options, count]) => {
    const { world, queue, finish } = await setUpSuccessor(undefined, { delayMs: 5_000 });
    expect(await world.settle(queue.clear(options))).toBe(count);
    expect(await finish()).toEqual(["first", "second"]);
  });

  test.for(["completes", "dies"])("gives its own result after a job that %s", async (end) => {
    const { world, queue, first } = await setUpSuccessor((job) =>
      job === "first" && end === "dies" ? Promise.reject(new Error("no")) : job,
    );
    expect(await world.settle(queue.result(id))).toBe("second");
    expect(first.value ?? first.error.code).toBe(end === "dies" ? "conflict" : "first");
  });

  test("gives its result to a client that has missed all of its run", async () => {
    const { world, client, queue } = await setUpSuccessor();
    const result = queue.result(id);
    await world.advance();
    client.pause();
    await world.advance(3_000);
    client.resume();
    expect(await world.settle(result)).toBe("second");
  });

  test("returns the result of the job that replaces it, but not the result of a later job with its id", async () => {
    let runCount = 0;
    const { world, queue } = await setUpSuccessor(() => (runCount += 1));
    const result = queue.result(id);
    await world.settle(queue.add("first", NEXT));
    await world.advance(1_500);
    await world.settle(queue.add("first", NEXT));
    expect(await world.settle(result)).toBe(2);
  });
});

describe("QJ2: a handler that adds its own id", () => {
  const MODES = [undefined, "waiting", "next", "always"];

  test.for(MODES)("through tx with replace: %s keeps the successor and its own job", async (replace) => {
    const { finish } = await setUpSuccessor((job, { context, worked }) => {
      if (job === "first") context.tx.enqueue(worked, "again", { id, replace });
    });
    expect(await finish()).toEqual(["first", "second", "again"]);
  });

  test("in every run still has only one pending job after another call has added a successor", async () => {
    let count = 0;
    const { finish } = await setUpSuccessor((_, { context, worked }) => {
      if (count < 4) context.tx.enqueue(worked, (count += 1), NEXT);
    });
    expect(await finish()).toEqual(["first", "second", 2, 3, 4]);
  });

  describe.for([{ id }, {}])("in a job with the options %j", (options) => {
    test.for(MODES)("by add with replace: %s runs each job that was added", async (replace) => {
      const { world, queue, drain } = setUp();
      const added = [0];
      await world.settle(queue.add(0, options));
      const seen = await drain(async (job, context) => {
        if (job < 3 && (await queue.add(job + 1, { id: context.id, replace })).isAdded) added.push(job + 1);
        return job;
      });
      expect(seen).toEqual(added);
      if (replace === "next" || replace === "always") expect(added).toEqual([0, 1, 2, 3]);
      await world.expectClean();
    });
  });
});

test("get counts one attempt for a job that its slow worker has taken back", async () => {
  const { world, queue } = setUp();
  const slow = world.client();
  await world.settle(queue.add("slow", { id }));
  slow.co.queue("q").work(() => sleep(world, 60_000), QUIET);
  await world.advance(100);
  await world.settle(queue.pause());
  queue.work(() => undefined);
  slow.pause();
  await world.advance(15_000);
  expect(await queue.get(id)).toMatchObject({ state: "waiting", attempts: 1 });
  slow.resume();
  await world.advance(5_000);
  expect(await queue.get(id)).toMatchObject({ state: "active", attempts: 1 });
});
