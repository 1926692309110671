import { expect, test } from "vitest";
import { logTimeBoundMs } from "./leader-time.ts";

const responded = { term: 3, logTimeMs: 5_000, askedMs: 100 } as const;
const now = { term: 3, nowMs: 1_100, appliedLogTimeMs: 5_500 };

test("the bound counts on from the question, a little faster than the follower's clock", () => {
  expect(logTimeBoundMs(responded, now)).toBe(6_011);
});

test("the leader must be asked in a new term, and after a jump of log time", () => {
  expect(logTimeBoundMs(undefined, now)).toBe(Infinity);
  expect(logTimeBoundMs(responded, { ...now, term: 4 })).toBe(Infinity);
  expect(logTimeBoundMs(responded, { ...now, appliedLogTimeMs: 6_012 })).toBe(Infinity);
});
