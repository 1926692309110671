/** Sleeps in code that runs beside the rest of its handler. Vitest fails the run for any unhandled rejection. */
import { describe, expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { LONG_MS, MINUTE_MS, withJob } from "./sleep-world.ts";

describe("an unawaited branch (QW2)", () => {
  test("does not go on if its sleep is over just after the handler has ended", async () => {
    const { work, result, pass, note, events, errors } = await withJob();
    work(async ({ sleep }) => {
      const main = sleep("main", MINUTE_MS);
      void sleep("aside", MINUTE_MS).then(() => note("aside"));
      await main;
    });
    await result();
    await pass(1);
    expect([events, errors]).toEqual([[], []]);
  });

  test("stops at its first step after the handler has ended, and its lock is released", async () => {
    const { world, client, work, result, pass, note, events, errors } = await withJob();
    work(async ({ sleep, step }) => {
      void client.co.withLock("l", async () => {
        await sleep("aside", MINUTE_MS);
        await step("slow", () => wait(world, 2 * MINUTE_MS));
        await step("next", () => note("next"));
      });
      await sleep("main", 2 * MINUTE_MS);
    });
    await result();
    expect(await world.keys("coordination/lock")).toHaveLength(1);
    await pass(2);
    expect([events, errors]).toEqual([[], [expect.stringContaining('the step "next"')]]);
    expect(await world.keys("coordination/lock")).toEqual([]);
  });

  test.for(["never", "later"])("whose failure is awaited %s does not end the process", async (when) => {
    const { work, result, errors } = await withJob();
    work(async ({ sleep, step }) => {
      const aside = sleep("aside", MINUTE_MS).then(() => step("remind", () => Promise.reject(new Error("no"))));
      await sleep("main", 2 * MINUTE_MS);
      return when === "later" && aside.catch(({ message }) => message);
    });
    expect([await result(), errors]).toEqual(when === "later" ? ["no", []] : [false, ["no"]]);
  });
});

test("a branch that loses a race while it sleeps does not keep its lock", async () => {
  const { world, client, work, result } = await withJob();
  work(({ sleep }) =>
    Promise.race([client.co.withLock("l", () => sleep("long", 9 * MINUTE_MS)), sleep("limit", MINUTE_MS)]),
  );
  await result();
  await world.advance();
  expect(await world.keys("coordination/lock")).toEqual([]);
  await world.settle(client.co.close(), 0);
});

test.for([0, 50])("a race keeps its winner if other work precedes it, and writes take %i ms (QW3)", async (writeMs) => {
  const { world, client, work, result } = await withJob();
  client.intercept = ({ command }, apply) => (command ? wait(world, writeMs).then(apply) : apply());
  const winners = new Set();
  work(async ({ sleep, step }) => {
    const limit = sleep("limit", MINUTE_MS);
    await wait(world, 10);
    winners.add(await Promise.race([step("quick", () => "step"), limit]));
    await sleep("later", LONG_MS);
  });
  await result();
  expect([...winners]).toEqual(["step"]);
});

test("a replay still waits for other work after the clock has jumped (QW3)", async () => {
  const { world, client, work, pass, result, errors } = await withJob();
  let otherWork = wait(world, 10);
  work(async ({ sleep }) => {
    const winner = await Promise.race([otherWork.then(() => "work"), sleep("limit", MINUTE_MS)]);
    await sleep("later", LONG_MS);
    return winner;
  });
  await world.advance(100);
  otherWork = wait(world, 4 * MINUTE_MS + 500);
  await world.advance(LONG_MS + 100);
  client.pause();
  await pass(1);
  client.resume();
  expect([await result(), errors]).toEqual(["work", [expect.stringContaining("did not count")]]);
});

const WRAPPERS = {
  "a rest parameter":
    (handle) =>
    (_, ...rest) =>
      handle(...rest),
  "a default value":
    (handle) =>
    (_, context = {}) =>
      handle(context),
};

test.for(Object.keys(WRAPPERS))("a handler that gets its context through %s can sleep under a lock", async (kind) => {
  const { client, queue, pass } = await withJob();
  queue.work(WRAPPERS[kind](({ sleep }) => client.co.withLock("l", () => sleep("s", MINUTE_MS))));
  await pass(2);
  expect((await queue.get("a")).state).toBe("completed");
});
