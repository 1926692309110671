import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { onceQuiet, shrinkYoungGeneration } from "./process-memory.ts";

test("the young generation shrinks with a full collection, after which nothing can call for another", async () => {
  const garbage = new WeakRef({});
  // A reference stays until the end of the turn in which it was made.
  await nextTurn();
  expect(garbage.deref()).toBeDefined();
  await nextTurn();
  shrinkYoungGeneration();
  expect(garbage.deref()).toBeUndefined();
  expect(globalThis.gc).toBeUndefined();
});

test("the collection waits while clients write, and then runs once", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const collect = vi.fn<() => void>();
  let appliedIndex = 1_000;
  onceQuiet(() => appliedIndex, collect);
  for (; appliedIndex < 1_400; appliedIndex += 1) vi.advanceTimersByTime(50);
  expect(collect).not.toHaveBeenCalled();
  vi.advanceTimersByTime(60_000);
  expect(collect).toHaveBeenCalledOnce();
});
