import { setImmediate as nextTick } from "node:timers/promises";
import { expect, test } from "vitest";
import { callWhile, inBatches } from "./callers.ts";

test("each caller keeps one call in flight, and each position is used once", async () => {
  const calls: [position: number, caller: number][] = [];
  const counting = callWhile(
    2,
    (position) => position < 5,
    (...call) => nextTick(calls.push(call)),
  );
  expect(calls).toEqual([
    [0, 0],
    [1, 1],
  ]);
  expect(await counting).toBe(5);
  expect(calls.map(([position]) => position)).toEqual([0, 1, 2, 3, 4]);
});

test("the last batch is shorter if the count is not a multiple of the size", async () => {
  const batches: (readonly number[])[] = [];
  await inBatches({ count: 5, size: 2, callers: 2 }, async (batch) => batches.push(batch));
  expect(batches).toEqual([[0, 1], [2, 3], [4]]);
});
