import { expect, test } from "vitest";
import { decideFlush } from "./flush-plan.ts";

const LIMITS = {
  flushAfterEntries: 100,
  flushAfterLogBytes: 1_000,
  flushAfterBytes: 10_000,
  flushAfterMs: 1,
  flushAfterReplayMs: 10,
};
const LITTLE = {
  entryCount: 99,
  logBytes: 999,
  memoryBytes: 9_999,
  rewrittenBytes: 0,
  applyMs: 8,
  keyCount: 1,
  isReplaying: false,
};
const EXPENSIVE = { rewrittenBytes: 2 ** 30 };
const BUSY = { periodCount: 5, recentEntryCount: 5_000 };

test.each([
  [{}, undefined, "wait"],
  [{ entryCount: 100 }, undefined, "flush"],
  [{ logBytes: 1_000 }, undefined, "flush"],
  [{ memoryBytes: 10_000 }, undefined, "flush"],
  [{ logBytes: 1_500 }, undefined, "stall"],
  [{ ...EXPENSIVE, applyMs: 10 }, undefined, "flush"],
  [{ applyMs: 15 }, undefined, "stall"],
  [{ isReplaying: true, applyMs: 100, memoryBytes: 30_000 }, undefined, "wait"],
  [{ isReplaying: true, memoryBytes: 40_000 }, undefined, "flush"],
  [{ keyCount: 200 }, undefined, "flush"],
  [{}, BUSY, "flush"],
  [EXPENSIVE, BUSY, "wait"],
  [EXPENSIVE, { ...BUSY, periodCount: 6 }, "flush"],
  [EXPENSIVE, { ...BUSY, recentEntryCount: 10 }, "flush"],
  [{ ...EXPENSIVE, entryCount: 100 }, BUSY, "flush"],
])("MQ8: with %j after %j, the decision is %s", (backlog, waited, decision) => {
  const applied = { ...LITTLE, ...backlog };
  expect(decideFlush(applied, applied, LIMITS, waited)).toBe(decision);
});
