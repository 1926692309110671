import { afterEach, expect, test, vi } from "vitest";
import { nowMs } from "./time.ts";

afterEach(() => vi.restoreAllMocks());

test("the time of a page includes sleep, ignores rounding, and does not follow a wall clock that is set back", () => {
  const at = (awakeMs: number, wallMs: number): number => {
    vi.spyOn(performance, "now").mockReturnValue(awakeMs);
    vi.spyOn(Date, "now").mockReturnValue(wallMs);
    return nowMs();
  };
  const startMs = at(0, 1_000_000);
  const times = [at(10, 1_000_100), at(20, 1_000_020), at(30, 1_060_030), at(40, 500_000), at(50, 505_010)];
  expect(times.map((timeMs) => timeMs - startMs)).toEqual([10, 20, 60_030, 60_040, 65_050]);
});
