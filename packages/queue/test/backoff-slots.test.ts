/** The slot of a job whose step waits for its next attempt (QW13). */
import pLimit from "p-limit";
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { MINUTE_MS, withJob } from "./sleep-world.ts";

const HOUR_MS = 60 * MINUTE_MS;
const RATE = { rateLimit: { limit: 100, perMs: 1_000 } };
const numbers = (length) => Array.from({ length }, (_, number) => number);

/** `send` is a step whose first call for each job fails. `calls` has the jobs and times of all calls. */
async function withRetries(delayMs, queueOptions = {}) {
  const job = await withJob(queueOptions);
  const [calls, failed] = [[], new Set()];
  const send = ({ step, id }, name = "send") => {
    const call = () => {
      calls.push([id, job.world.clock.nowMs()]);
      if (failed.size < failed.add(`${id} ${name}`).size) throw new Error("503");
    };
    return step(name, call, { attempts: 2, backoff: { delayMs, delayMsMax: delayMs } });
  };
  return { ...job, calls, send, reports: () => job.errors.filter((message) => message !== "503") };
}

describe("QW13: a step's backoff", () => {
  const SHAPES = {
    alone: (send, context) => send(context),
    "beside a long sleep": (send, context) => Promise.race([send(context), context.sleep("limit", HOUR_MS)]),
    "inside a step": (send, context) => context.step("outer", () => send(context)),
  };

  test.for(Object.keys(SHAPES).flatMap((shape) => [0, 1_000, MINUTE_MS, MINUTE_MS + 1].map((ms) => [shape, ms])))(
    "%s keeps its slot if %i ms are at most a minute",
    async ([shape, delayMs]) => {
      const { world, queue, work, send, calls, reports } = await withRetries(delayMs);
      await world.settle(queue.add("job", { id: "b" }));
      work((context) => SHAPES[shape](send, context));
      await world.settle(queue.untilEmpty(), HOUR_MS);
      expect([calls.map(([id]) => id).join(""), reports()]).toEqual([delayMs > MINUTE_MS ? "abab" : "aabb", []]);
    },
  );

  test("of exactly a minute keeps its slot after a slow first claim", async () => {
    const { world, client, queue, work, send, calls } = await withRetries(MINUTE_MS);
    await world.settle(queue.add("job", { id: "b" }));
    client.intercept = (_, apply) => (calls.length > 0 ? apply() : wait(world, 300).then(apply));
    work((context) => send(context));
    await world.settle(queue.untilEmpty(), HOUR_MS);
    expect(calls.map(([id]) => id).join("")).toBe("aabb");
  });

  test("ends on time beside a backlog, and does not count towards timeoutMs", async () => {
    const { world, queue, work, send, calls, result } = await withRetries(1_000);
    await world.settle(queue.addMany(numbers(10)));
    work((context, job) => (job === "job" ? send(context).then(() => context.attempt) : wait(world, 400)), {
      timeoutMs: 500,
    });
    expect([await result(), calls.at(-1)]).toEqual([1, ["a", 1_000]]);
  });

  test.for(["crash", "close", "worker.close"])("costs no attempt at a %s, and keeps its deadline", async (end) => {
    const { world, queue, work, workApart, send, calls, result } = await withRetries(30_000, { attempts: 2 });
    const handler = (context) => send(context).then(() => context.attempt);
    const first = end === "worker.close" ? work(handler) : workApart(handler);
    await world.advance(1_000);
    expect(await queue.get("a")).toMatchObject({ state: "delayed", waitsFor: { kind: "backoff" } });
    if (end === "crash") first.kill();
    else await world.settle(end === "close" ? first.client.co.close() : first.close(), 0);
    work(handler);
    expect([await result(), calls.map(([, atMs]) => atMs)]).toEqual([1, [0, 30_000]]);
  });

  test.for([
    ["cancel", ["a", "b"]],
    ["wake", ["a", "a", "b"]],
  ])("frees its slot at once after %s", async ([call, expected]) => {
    const { world, queue, work, send, calls } = await withRetries(30_000);
    await world.settle(queue.add("job", { id: "b" }));
    work((context) => send(context));
    await world.advance(1_000);
    await world.settle(queue[call]("a"));
    await world.advance(100);
    expect(calls.map(([id]) => id)).toEqual(expected);
  });

  test("keeps its slot while the queue is paused", async () => {
    const { world, queue, work, send, calls, pass } = await withRetries(1_000);
    await world.settle(queue.add("job", { id: "b" }));
    work((context) => send(context));
    await world.advance(500);
    await world.settle(queue.pause());
    await pass(2);
    expect(calls).toHaveLength(1);
    await world.settle(queue.resume());
    await world.settle(queue.untilEmpty());
    expect(calls.map(([id]) => id).join("")).toBe("aabb");
  });
});

describe("QW13: a limiter around retried steps", () => {
  test.for([
    [1, {}],
    [5, {}],
    [5, RATE],
  ])("lets all jobs end, with a concurrency of %i and the options %j", async ([concurrency, options]) => {
    const { world, queue, work, send, reports } = await withRetries(50);
    const limit = pLimit(1);
    await world.settle(queue.addMany(numbers(25)));
    const both = (context) => Promise.all(["x", "y"].map((name) => limit(() => send(context, name))));
    work(both, { concurrency, ...options });
    await world.settle(queue.untilEmpty(), 3_500);
    expect([await queue.count("completed"), reports()]).toEqual([26, []]);
  });

  test.for([{}, RATE])("does not keep a worker with the options %j from closing", async (options) => {
    const { world, queue, work, send } = await withRetries(500);
    const limit = pLimit(1);
    await world.settle(queue.addMany(numbers(10)));
    const worker = work((context) => limit(() => send(context)), { concurrency: 3, ...options });
    await world.advance(100);
    await world.settle(worker.close(), 1_100);
    expect([await queue.count("completed"), await queue.counts()]).toMatchObject([2, { active: 0, delayed: 1 }]);
  });
});

test("a worker that closes returns its sleeping jobs at once, although another job still runs", async () => {
  const { world, queue, work, result } = await withJob();
  await world.settle(queue.add("slow"));
  const handler = ({ sleep }, job) => (job === "slow" ? wait(world, HOUR_MS) : sleep("s", 1_000));
  const worker = work(handler);
  await world.advance(100);
  void worker.close();
  work(handler);
  await result();
  expect(world.clock.nowMs()).toBe(1_000);
});
