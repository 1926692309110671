/** Failures of steps that run beside other steps, or beside other jobs. */
import { AsyncResource } from "node:async_hooks";
import { expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { withJob } from "./sleep-world.ts";

const refuse = () => Promise.reject(new Error("no"));

test("QW6: ten branches that each sleep and rethrow are all retried in one attempt", async () => {
  const { work, result } = await withJob({ attempts: 2 });
  let calls = 0;
  work(({ step, sleep, attempt }) => {
    const branch = (_, each) =>
      step(`call ${each}`, () => (calls++, attempt > 1 || refuse())).catch((error) =>
        sleep(`pause ${each}`, 1).then(() => Promise.reject(error)),
      );
    return Promise.all(Array.from({ length: 10 }, branch));
  });
  await result();
  expect(calls).toBe(20);
});

test("QW6: a job whose retries only replay a failure says what to do", async () => {
  const { work, result, errors } = await withJob({ attempts: 2 });
  work(({ step }) => step("call", refuse).catch(() => step("log", () => 1).then(refuse)));
  await expect(result()).rejects.toThrow("dead");
  expect(errors).toEqual(["no", expect.stringMatching(/step "call".*repeatFailedSteps/), "no"]);
});

test("a step is not retried while a step inside it still runs", async () => {
  const { world, work, result, note, events } = await withJob();
  let calls = 0;
  work(({ step }) =>
    step(
      "outer",
      () =>
        Promise.all([
          step("a", () => ++calls > 1 || refuse()),
          step("charge", () => (note("charge"), wait(world, 9_000))),
        ]),
      {},
    ),
  );
  await result();
  expect(events).toEqual(["charge at 0"]);
});

test("a job is not affected by starting in the asynchronous context of another job's step", async () => {
  const { world, queue, work, result, errors } = await withJob();
  await world.settle(queue.add("slow", { priority: 1 }));
  let inSlowStep;
  let calls = 0;
  work((context, job) => {
    const { step } = context;
    const hang = () => ((inSlowStep = AsyncResource.bind((run) => run())), wait(world, 500));
    if (job === "slow") return step("s", hang, { timeoutMs: 10, attempts: 1 }).catch(() => 1);
    const outer = () =>
      inSlowStep(() => step("inner", () => context.signal.aborted)).then((value) => (++calls > 1 ? value : refuse()));
    return step("outer", outer, {}).then((value) => (context.attempt > 1 ? value : refuse()));
  });
  expect([await result(), errors]).toEqual([false, ["no", "no"]]);
});

test("QW10: an attempt that has timed out cannot fail the job", async () => {
  const { world, work, result } = await withJob();
  let calls = 0;
  work(({ step, fail }) =>
    step("s", () => ++calls > 1 || wait(world, 500).then(() => fail("late")), { timeoutMs: 10 }),
  );
  expect(await result()).toBe(true);
});

test("QW10: a sleep that began before fail leads to no further step", async () => {
  const { work, result, note, events } = await withJob();
  work(({ step, sleep, fail }) =>
    Promise.allSettled([
      step("check", () => fail("fraud")),
      sleep("s", 500).then(() => step("charge", () => note("charge"))),
    ]),
  );
  await expect(result()).rejects.toThrow("fraud");
  expect(events).toEqual([]);
});

test("QW8: a run that leaves out a finished step is reported even if it is cancelled", async () => {
  const { world, queue, work, errors } = await withJob();
  work(({ step, sleep, attempt }) =>
    Promise.all([step(`path ${attempt}`, () => 1), step("other", () => 1)]).then(() =>
      attempt > 1 ? sleep("s", 30_000) : refuse(),
    ),
  );
  await world.advance(5_000);
  await world.settle(queue.cancel("a"));
  await world.advance(100);
  expect(errors).toEqual(["no", expect.stringContaining('"path 1"')]);
});
