import { expect, test } from "vitest";
import { flushLimitsOf } from "./flush-limits.ts";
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
  scatteredBytes: 0,
  applyMs: 8,
  keyCount: 1,
  isReplaying: false,
};
const EXPENSIVE = { rewrittenBytes: 2 ** 30 };
const BUSY = { periodCount: 5, recentChangeCount: 5_000 };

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
  [EXPENSIVE, { ...BUSY, recentChangeCount: 10 }, "flush"],
  [{ ...EXPENSIVE, entryCount: 100 }, BUSY, "flush"],
])("MQ8: with %j after %j, the decision is %s", (backlog, waited, decision) => {
  const applied = { ...LITTLE, ...backlog };
  expect(decideFlush(applied, applied, LIMITS, waited)).toBe(decision);
});

const MIB = 1_048_576;

test.each([
  ["a small state", { stateMib: 64, memoryMib: 7 }, "flush"],
  ["a small state", { stateMib: 64, applyMs: 800 }, "flush"],
  ["a large state", { memoryMib: 49, applyMs: 3_990 }, "wait"],
  ["a large state", { memoryMib: 50 }, "stall"],
  ["a huge state", { stateMib: 1e5, applyMs: 4_000 }, "stall"],
  ["a huge state", { stateMib: 1e5, memoryMib: 192 }, "stall"],
  ["a long log", { logBytes: 256 * MIB }, "flush"],
  ["little memory", { budgetMib: 28, memoryMib: 10 }, "flush"],
  ["a given bound", { given: { flushAfterBytes: MIB }, memoryMib: 1 }, "flush"],
  ["a given bound", { given: { flushAfterReplayMs: 100 }, applyMs: 100 }, "flush"],
  ["a replay of two memtables", { isReplaying: true, memoryMib: 99, applyMs: 9_000 }, "wait"],
])("MQ8: the bounds grow with the state: for %s with %j, the decision is %s", (_, values, decision) => {
  const { stateMib = 449, memoryMib = 0, budgetMib = 1_024, given, ...rest } = values;
  const limits = flushLimitsOf({ cacheBytesMax: 28 * MIB, budgetBytes: budgetMib * MIB }, 0, given);
  const applied = { ...LITTLE, scatteredBytes: stateMib * MIB, memoryBytes: memoryMib * MIB, ...rest };
  expect(decideFlush(applied, applied, limits)).toBe(decision);
});
