import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { firstNumber } from "./first-number.ts";

const random = new SeededRandom(1);
const NOW_MS = Date.UTC(2027, 0, 1);
const BACKUP = { highest: 500, wallMs: NOW_MS };
const WRITES_PER_SECOND = 200_000;

test("KFN2: each restore begins above the earlier ones, also from a backup of a restored cluster", () => {
  let source = BACKUP;
  let used = BACKUP.highest + 1_000_000_000;
  for (let second = 1; second <= 12; second += 1) {
    const nowMs = NOW_MS + second * 1_000;
    const { number, isFromClock } = firstNumber(second % 4 === 0 ? BACKUP : source, nowMs, random);
    expect([number > used, isFromClock]).toEqual([true, true]);
    used = number + WRITES_PER_SECOND;
    if (second % 3 === 0) source = { highest: number + 10, wallMs: nowMs };
  }
});

test.each([
  ["stands at 1970", BACKUP, 0],
  ["is a day behind the backup", BACKUP, NOW_MS - 86_400_000],
  ["is in the year 9999", BACKUP, Date.UTC(9999, 0, 1)],
  ["was years ahead at an earlier restore", { ...BACKUP, highest: 2 ** 50 }, NOW_MS],
])("KFN2: if the clock %s, two restores are still above the backup and apart", (_name, source, nowMs) => {
  const draws = [1, 2].map((draw) => firstNumber(source, nowMs, { below: () => draw }));
  for (const { number, isFromClock } of draws) {
    expect([number > source.highest + 1_000_000_000, number < 2 ** 52, isFromClock]).toEqual([true, true, false]);
  }
  expect(draws[1]?.number).toBeGreaterThan((draws[0]?.number ?? 0) + 1_000_000);
});

test("numbers that would reach those of hidden sessions are refused", () => {
  expect(() => firstNumber({ ...BACKUP, highest: 2 ** 52 - 5 }, NOW_MS, random)).toThrow("aspen kv export");
});
