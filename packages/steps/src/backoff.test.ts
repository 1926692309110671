import { expect, test } from "vitest";
import { backoffMsOf } from "./backoff.ts";

test.for([
  [undefined, 1, 1_000, 1_249],
  [undefined, 3, 4_000, 4_996],
  [undefined, 5_000, 3_600_000, 3_600_000],
  [{ delayMs: 0 }, 5_000, 0, 0],
  [{ delayMs: 7_200_000 }, 2, 7_200_000, 7_200_000],
  [{ delayMs: 100, delayMsMax: 210 }, 2, 200, 210],
])("the backoff %j after %i failures lasts from %i to %i ms", ([backoff, failedCount, ...expected]) => {
  const extremes = [{ below: () => 0 }, { below: (bound) => bound - 1 }];
  expect(extremes.map((random) => backoffMsOf(backoff, failedCount, random))).toEqual(expected);
});
