import { expect, test } from "vitest";
import { ComparisonSchedule, comparisonTiming } from "./comparison-schedule.ts";

const { startDelayMs, periodMs, retryMsMin } = comparisonTiming;

test("a restarted node asks with growing delays until its state has matched, and then once in a period", () => {
  const schedule = new ComparisonSchedule(0, true);
  const asked = Array.from({ length: 12 }, (_, second) => second * 1_000).filter((ms) => schedule.take(ms, false));
  expect(asked).toEqual([0, 1, 3, 7].map((retries) => startDelayMs + retries * retryMsMin));
  schedule.noteMatched(12_000, 500);
  expect(schedule.take(12_000 + periodMs - 1, false)).toBe(false);
  expect(schedule.take(12_000 + periodMs, false)).toBe(true);
});

test("a new node waits for a period, unless it finds damage", () => {
  const schedule = new ComparisonSchedule(0, false);
  expect(schedule.take(60_000, false)).toBe(false);
  schedule.take(61_000, true);
  expect(schedule.take(61_000 + retryMsMin, true)).toBe(true);
});

test("slow comparisons are made less often", () => {
  const schedule = new ComparisonSchedule(0, true);
  schedule.noteMatched(0, 120_000);
  expect(schedule.take(2 * periodMs, false)).toBe(false);
});
