/** Handlers that wait for each other. */
import pLimit from "p-limit";
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { LONG_MS, MINUTE_MS, withJob } from "./sleep-world.ts";

const HOUR_MS = 60 * MINUTE_MS;
const numbers = (length) => Array.from({ length }, (_, number) => number);

describe("a limiter that all jobs share (QW12)", () => {
  const WAITS = {
    backoff: ({ step }, failed) =>
      step("send", () => failed.push(1) > 1 || Promise.reject(new Error("503")), { backoff: { delayMs: 50 } }),
    sleep: ({ sleep }) => sleep("pace", 50),
  };

  async function withLimiter(kind, concurrency, jobCount) {
    const job = await withJob();
    const limit = pLimit(1);
    await job.world.settle(job.queue.addMany(numbers(jobCount)));
    const worker = job.work((context) => limit(() => WAITS[kind](context, [])), { concurrency });
    return { ...job, worker, limit };
  }

  test.for([
    ["backoff", 1],
    ["backoff", 5],
    ["sleep", 1],
    ["sleep", 5],
  ])("around a %s lets all jobs end, with a concurrency of %i", async ([kind, concurrency]) => {
    const { world, queue, errors } = await withLimiter(kind, concurrency, 50);
    await world.settle(queue.untilEmpty(), 10_000);
    expect([await queue.count("completed"), errors.filter((error) => error !== "503")]).toEqual([51, []]);
  });

  test("does not keep a worker from closing", async () => {
    const { world, queue, worker } = await withLimiter("backoff", 3, 10);
    await world.advance(10);
    await world.settle(worker.close(), 5_000);
    expect(await queue.count("active")).toBe(0);
  });

  test.for(Object.keys(WAITS))(
    "is freed after a job is cancelled in its %s, once another job waits for it",
    async (kind) => {
      const { world, queue, limit, pass } = await withLimiter(kind, 3, 0);
      await world.advance(10);
      await world.settle(queue.cancel("a"));
      await pass(1);
      expect(limit.activeCount).toBe(1);
      await world.settle(queue.add("next"));
      await world.settle(queue.untilEmpty(), 5_000);
      expect(limit.activeCount).toBe(0);
    },
  );

  test.for(Object.keys(WAITS))("is freed when the handler gives up beside a %s", async (kind) => {
    const { work, result } = await withJob();
    const [limit, failed] = [pLimit(1), []];
    work((context) =>
      Promise.all([
        limit(() => WAITS[kind](context, failed).then(() => true)),
        context.sleep("s", 10).then(() => context.attempt > 1 || Promise.reject(new Error("no"))),
      ]),
    );
    expect(await result()).toEqual([true, true]);
  });

  test.for(["has failed", "was dropped"])(
    "is freed by one stall of all steps that reach it after their handler %s",
    async (end) => {
      const { world, work, result } = await withJob();
      const [limit, done] = [pLimit(1), []];
      // The limiter is taken until the job's next run has begun to wait for it.
      const takenMs = end === "has failed" ? 3_000 : LONG_MS + 500;
      void limit(() => wait(world, takenMs));
      const handler = async ({ sleep, step, attempt }) => {
        const steps = Promise.all(
          numbers(50).map((number) => limit(() => step(`step ${number}`, () => void done.push(number)))),
        );
        steps.catch(() => undefined);
        await Promise.all([sleep("short", 10), step("beside", () => wait(world, 20))]);
        if (end === "was dropped") await sleep("long", LONG_MS);
        else if (attempt === 1) throw new Error("no");
        await steps;
      };
      work(handler, { concurrency: 2 });
      await result();
      expect(done).toEqual(numbers(50));
      expect(world.clock.nowMs()).toBeLessThan(takenMs + 10_000);
    },
  );

  test("is not suspected in the unawaited branch of a handler that has succeeded", async () => {
    const { world, queue, work, note, events, errors } = await withJob();
    await world.settle(queue.add("plain"));
    const aside = async ({ sleep, step }) => {
      await sleep("aside", 10);
      await wait(world, 100);
      await step("late", () => note("ran"));
    };
    const handler = (context) => {
      aside(context).catch(() => note("rejected"));
      return context.sleep("main", 50);
    };
    work((context, job) => (job === "plain" ? wait(world, 20_000) : handler(context)), { concurrency: 2 });
    await world.settle(queue.untilEmpty());
    expect([events, errors.at(-1)]).toEqual([[], expect.stringContaining('the step "late"')]);
  });

  test("is named in a report when a closed worker has taken it away", async () => {
    const { world, work, worker, limit, pass, errors } = await withLimiter("sleep", 1, 0);
    await world.advance(10);
    await world.settle(worker.close());
    work((context) => limit(() => WAITS.sleep(context)), { concurrency: 5 });
    await pass(2);
    expect(errors).toEqual([expect.stringContaining("limiter")]);
  });

  test("is named in a report when a long sleep has taken it away", async () => {
    const { world, queue, work, pass, errors } = await withJob();
    const limit = pLimit(1);
    await world.settle(queue.add(2));
    work(({ sleep }) => limit(() => sleep("s", HOUR_MS)));
    await pass(5);
    expect(errors).toEqual([expect.stringContaining("limiter")]);
  });

  test.for(["in a step", "outside of steps"])("is not suspected behind long work %s after a sleep", async (place) => {
    const { world, queue, work, errors } = await withJob();
    await world.settle(queue.addMany(numbers(3)));
    const upload = () => wait(world, 20_000);
    work(({ sleep, step }) =>
      sleep("s", 1_000).then(() => (place === "in a step" ? step("upload", upload) : upload())),
    );
    await world.settle(queue.untilEmpty());
    expect([world.clock.nowMs(), errors]).toEqual([81_000, []]);
  });

  test("is suspected behind a plain job, which is reported", async () => {
    const { world, queue, work, errors } = await withJob();
    await world.settle(queue.add("plain"));
    work(({ sleep }, job) => (job === "plain" ? wait(world, 20_000) : sleep("s", 1_000)));
    await world.settle(queue.untilEmpty());
    expect(errors).toEqual([expect.stringContaining("beyond its concurrency")]);
  });
});

test.for(["only the job", "a step"])("parents that take %s and fill all slots are reported", async (kind) => {
  const { world, queue, errors } = await withJob();
  const parent = (job) => job === "child" || queue.add("child").then(({ id }) => queue.result(id));
  queue.work(kind === "a step" ? (job, { step }) => step("s", () => parent(job)) : parent, {
    onError: ({ message }) => errors.push(message),
  });
  await world.advance(5_000);
  expect(errors).toEqual([expect.stringContaining("children in the same queue")]);
});
