import { expect, test } from "vitest";
import { DurationHistogram } from "./duration-histogram.ts";

test("a bucket counts the durations up to and including its bound, and the total counts longer ones too", () => {
  const histogram = new DurationHistogram();
  histogram.record(1, 3);
  histogram.record(1.5, 1);
  histogram.record(60_000, 1);
  const { count, sumMs, buckets } = histogram.describe();
  const upTo = (ms: number) => buckets.find(({ upToMs }) => upToMs === ms)?.count;
  expect([upTo(0.5), upTo(1), upTo(2.5), upTo(10_000), count, sumMs]).toEqual([0, 3, 4, 4, 5, 60_005]);
});
