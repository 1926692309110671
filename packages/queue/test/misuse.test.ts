/** A misuse of `step` or `sleep` reaches `onError` once, whatever the handler does with it (QW14). */
import { expect, test } from "vitest";
import { sleep as wait } from "./queue-world.ts";
import { LONG_MS, withJob } from "./sleep-world.ts";

const one = () => 1;
const MISUSES = {
  "has run already": ({ step }) => step("first", one),
  '"first" has run already': ({ sleep }) => sleep("first", 1),
  "must be a string": ({ step }) => step(7, one),
  "more than": ({ step }) => step("x".repeat(2_000), one),
  "second argument": ({ step }) => step("s", 1),
  retries: ({ step }) => step("s", one, { retries: 3 }),
  timeoutMs: ({ step }) => step("s", one, { timeoutMs: -1 }),
  "the time of sleep": ({ sleep }) => sleep("s", "1h"),
  exceeds: ({ step }) => step("s", () => "x".repeat(2_000_000)),
  "cannot be stored": ({ step }) => step("s", () => 1n),
  "would lose changes of tx": ({ step, tx }) => step("s", () => tx.put("k", "v")),
};
const REACTIONS = {
  "catches it": (misuse) => misuse.catch(one),
  "lets it end the run": (misuse) => misuse,
  "does not await it": (_, { world }) => wait(world, 100),
  "catches it and throws another error": (misuse) => misuse.catch(() => Promise.reject(new Error("other"))),
};

test.for(Object.keys(MISUSES).flatMap((misuse) => Object.keys(REACTIONS).map((reaction) => [misuse, reaction])))(
  "QW14: the error with %j is reported once if the handler %s",
  async ([misuse, reaction]) => {
    const { world, work, errors } = await withJob({ attempts: 1 });
    work(async (context) => {
      await context.step("first", one);
      await REACTIONS[reaction](MISUSES[misuse](context), { world });
    });
    await world.advance(1_000);
    expect(errors.filter((message) => message !== "other")).toEqual([expect.stringContaining(misuse)]);
  },
);

test("QW14: a caught misuse is reported before a long sleep, and also after fail", async () => {
  const { world, work, errors } = await withJob();
  work(async ({ step, sleep, fail }) => {
    await step("first", one);
    await step("first", one).catch(() => sleep("s", LONG_MS));
    await step("ship", () => fail("no address")).catch(() => step("refund", () => 1n).catch(one));
  });
  await world.advance(1_000);
  expect(errors).toEqual([expect.stringContaining("has run already")]);
  await world.advance(LONG_MS);
  expect(errors.slice(2)).toEqual([expect.stringContaining("cannot be stored"), "no address"]);
});

test("QW14: a step beyond the limit is reported although it is caught", async () => {
  const { work, result, errors } = await withJob();
  work(async ({ step }) => {
    for (let number = 0; number <= 5_000; number += 1) await step(`${number}`, one).catch(one);
  });
  await result();
  expect(errors).toEqual([expect.stringContaining("at most 5000 steps")]);
});

test.for([
  ["step", "returned", 1],
  ["sleep", "returned", 1],
  ["step", "failed", 0],
  ["sleep", "failed", 0],
])("QW14: a %s after its handler has %s gets %i reports", async ([kind, end, count]) => {
  const { world, work, errors } = await withJob({ attempts: 1 });
  work(({ step, sleep }) => {
    wait(world, 100)
      .then(() => (kind === "step" ? step("late", one) : sleep("late", 1)))
      .catch(one);
    return step("s", () => end === "failed" && Promise.reject(new Error("other")));
  });
  await world.advance(1_000);
  expect(errors.filter((message) => message !== "other")).toEqual(
    Array(count).fill(expect.stringContaining("the handler has ended")),
  );
});
