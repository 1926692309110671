/** Handlers that make no progress. The worker reports them, and changes nothing. Vitest fails for unhandled rejections. */
import pLimit from "p-limit";
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { KEEP, LONG_MS, MINUTE_MS, withJob } from "./sleep-world.ts";

const HOUR_MS = 60 * MINUTE_MS;
const LIMITER = expect.stringMatching(/progress for a minute.*limiter/);
const numbers = (length) => Array.from({ length }, (_, number) => number);
const refuse = () => Promise.reject(new Error("503"));
const WAITS = {
  sleep: ({ sleep }, delayMs) => sleep("pace", delayMs),
  backoff: ({ step }, delayMs) => step("send", refuse, { attempts: 3, backoff: { delayMs, delayMsMax: delayMs } }),
};

describe("slow work outside of steps (QW12)", () => {
  test.for([20_000, HOUR_MS])("of %i ms keeps a job whose sleep is over waiting for the slot", async (workMs) => {
    const { world, queue, work, errors } = await withJob();
    await world.settle(queue.add("plain"));
    let wokenAtMs;
    work(({ sleep }, job) =>
      job === "plain" ? wait(world, workMs) : sleep("s", 1_000).then(() => (wokenAtMs = world.clock.nowMs())),
    );
    await world.settle(queue.untilEmpty(), 2 * HOUR_MS);
    expect([wokenAtMs, errors]).toEqual([workMs, workMs > MINUTE_MS ? [LIMITER] : []]);
  });

  test.for(Object.keys(WAITS).flatMap((kind) => ["fails", "succeeds", "is cancelled"].map((end) => [kind, end])))(
    "does not end the %s in a branch of a run that %s (QW2)",
    async ([kind, end]) => {
      const { world, queue, work, note, events } = await withJob({ attempts: 1 });
      const branch = async (context) => {
        try {
          await WAITS[kind](context, 3_000);
        } finally {
          note("went on");
        }
      };
      const handler = async (context) => {
        const pending = branch(context);
        await context.step("charge", () => wait(world, 10).then(() => end === "fails" && refuse()));
        if (end === "is cancelled") await pending;
      };
      work((context, job) => (job === "plain" ? wait(world, HOUR_MS) : handler(context)), { concurrency: 10 });
      await world.advance(100);
      expect(await world.settle(queue.cancel("a"))).toBe(end === "is cancelled");
      await world.settle(queue.add("plain"));
      await world.settle(queue.untilEmpty(), 2 * HOUR_MS);
      expect(events).toEqual([]);
    },
  );

  test("does not end a step that a failed run has reached after a sleep (QW2)", async () => {
    const { world, queue, work, note, events } = await withJob({ attempts: 1 });
    const branch = async ({ sleep, step }) => {
      await sleep("aside", 10);
      await wait(world, 100);
      await step("late", () => note("ran")).finally(() => note("went on"));
    };
    const handler = (context) => (void branch(context), context.sleep("main", 50).then(refuse));
    await world.settle(queue.add("plain"));
    work((context, job) => (job === "plain" ? wait(world, HOUR_MS) : handler(context)), { concurrency: 2 });
    await world.settle(queue.untilEmpty(), 2 * HOUR_MS);
    expect(events).toEqual([]);
  });

  test("is not reported if no job has slept", async () => {
    const { world, queue, work, errors } = await withJob();
    await world.settle(queue.add("next"));
    work(({ step }) => step("s", () => 1).then(() => wait(world, HOUR_MS)));
    await world.settle(queue.untilEmpty(), 3 * HOUR_MS);
    expect(errors).toEqual([]);
  });

  test.for(["is put into a step", "calls progress"])("is not reported if it %s", async (remedy) => {
    const { world, queue, work, errors } = await withJob();
    await world.settle(queue.addMany(numbers(3)));
    work(async ({ sleep, step, progress }) => {
      await sleep("s", 1_000);
      if (remedy === "is put into a step") return step("upload", () => wait(world, 5 * MINUTE_MS));
      for (const part of numbers(10)) await wait(world, 30_000).then(() => progress(part));
    });
    await world.settle(queue.untilEmpty(), HOUR_MS);
    expect([world.clock.nowMs(), errors]).toEqual([20 * MINUTE_MS + 1_000, []]);
  });
});

describe("a deadlock on a limiter is reported once, after a minute (QW12)", () => {
  const JAMS = {
    "a short sleep": (context, limit) => limit(() => WAITS.sleep(context, 50)),
    "a long sleep": (context, limit) => limit(() => WAITS.sleep(context, LONG_MS)),
    "a long backoff": (context, limit) => limit(() => WAITS.backoff(context, LONG_MS)),
    "a sleep inside a step": (context, limit) => context.step("s", () => limit(() => WAITS.sleep(context, 50))),
    "the backoff of a run that has failed": (context, limit) =>
      Promise.all([
        limit(() => WAITS.backoff(context, 50)),
        context.attempt === 1 && wait(context.world, 10).then(refuse),
      ]),
  };

  test.for(Object.keys(JAMS))("around %s", async (jam) => {
    const { world, queue, work, pass, errors } = await withJob({ backoff: { delayMs: 0 } });
    const limit = pLimit(1);
    const reports = () => errors.filter((message) => message !== "503" && !message.includes("did not count"));
    await world.settle(queue.add("next"));
    work((context) => JAMS[jam]({ ...context, world }, limit));
    await world.advance(MINUTE_MS - 1);
    expect(reports()).toEqual([]);
    await world.advance(200);
    expect(reports()).toEqual([LIMITER]);
    await pass(60);
    expect(reports()).toEqual([LIMITER]);
  });

  test.for(Object.keys(WAITS).flatMap((kind) => ["cancel", "close"].map((end) => [kind, end])))(
    "around a short %s after a %s",
    async ([kind, end]) => {
      const { world, queue, work, pass, errors } = await withJob();
      const limit = pLimit(1);
      const handler = (context) => limit(() => WAITS[kind](context, 50));
      const worker = work(handler);
      await world.advance(10);
      await world.settle(end === "close" ? worker.close() : queue.cancel("a"));
      await world.settle(queue.add("next"));
      if (end === "close") work(handler);
      await pass(2);
      expect(errors.filter((message) => message !== "503")).toEqual([LIMITER]);
    },
  );

  test("although a slow job was reported before", async () => {
    const { world, queue, work, pass, errors } = await withJob();
    const limit = pLimit(1);
    await world.settle(queue.addMany(["slow", "next"]));
    work((context, job) => (job === "slow" ? wait(world, LONG_MS) : limit(() => WAITS.sleep(context, HOUR_MS))));
    await pass(5);
    expect(errors).toEqual([LIMITER, LIMITER]);
  });
});

test("parents that hold a lock keep their slots, and are reported if they fill all", async () => {
  const { world, client, queue, errors } = await withJob();
  const awaitChild = () => queue.add("child").then(({ id }) => queue.result(id));
  queue.work((job) => job === "child" || client.co.withLock("l", awaitChild), {
    onError: ({ message }) => errors.push(message),
  });
  await world.advance(MINUTE_MS + 100);
  expect(errors).toEqual([expect.stringContaining("children in the same queue")]);
});

test("a limiter around an awaited result is reported if it keeps the slot from the job that holds it", async () => {
  const { world, client, queue, work, errors } = await withJob();
  const [children, limit] = [client.co.queue("children", KEEP), pLimit(1)];
  children.work(() => wait(world, 1_000));
  await world.settle(queue.add("next"));
  work(({ step }) => step("s", () => limit(async () => children.result((await children.add("child")).id))));
  await world.advance(MINUTE_MS + 2_000);
  expect(errors).toEqual([LIMITER]);
});
