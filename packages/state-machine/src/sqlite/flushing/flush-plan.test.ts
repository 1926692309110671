import { expect, test } from "vitest";
import { decideFlush } from "./flush-plan.ts";

const LIMITS = { flushAfterEntries: 100, flushAfterLogBytes: 1_000, flushAfterBytes: 10_000, flushAfterMs: 1 };
const LITTLE = { entryCount: 99, logBytes: 999, memoryBytes: 9_999, rewrittenBytes: 0 };
const EXPENSIVE = { rewrittenBytes: 2 ** 30 };

test.each([
  [{}, undefined, "wait"],
  [{ entryCount: 100 }, undefined, "flush"],
  [{ logBytes: 1_000 }, undefined, "flush"],
  [{ memoryBytes: 10_000 }, undefined, "flush"],
  [{ logBytes: 1_500 }, undefined, "stall"],
  [{}, 5_000, "flush"],
  [EXPENSIVE, 5_000, "wait"],
  [EXPENSIVE, 10, "flush"],
  [{ ...EXPENSIVE, entryCount: 100 }, 5_000, "flush"],
])("MQ8: with %j and %s recent entries, the decision is %s", (backlog, recentEntryCount, decision) => {
  expect(decideFlush({ ...LITTLE, ...backlog }, LIMITS, recentEntryCount)).toBe(decision);
});
