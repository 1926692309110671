import { AspenError } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { DataGauge } from "./data-gauge.ts";

test.each([
  ["a quick count is never reused", 10, [1, 2, 3, 4]],
  ["a count that took 50 ms is reused for five seconds", 50, [1, 1, 2, 3]],
  ["a count that took a second is reused for a minute", 1_000, [1, 1, 1, 2]],
])("KDG1: %s", async (_name, tookMs, expected) => {
  let [nowMs, count] = [0, 0];
  const scan = () => ({ entries: [], isTruncated: false, count: ((nowMs += tookMs), (count += 1)) });
  const clock = { ...createVirtualClock(), nowMs: () => nowMs };
  const gauge = new DataGauge({ state: { machine: { scan } }, space: { dataBytes: async () => 7 }, clock });
  const counts: unknown[] = [];
  for (nowMs of [0, 4_999, 5_010, 60_000]) counts.push((await gauge.read()).keyCount);
  expect(counts).toEqual(expected);
});

test("KDG1: a slow measurement of the size does not hold up the response", async () => {
  const clock = createVirtualClock();
  const size = Promise.withResolvers<number>();
  const machine = { scan: () => ({ entries: [], isTruncated: false, count: 3 }) };
  const gauge = new DataGauge({ state: { machine }, space: { dataBytes: () => size.promise }, clock });
  expect(await clock.settle(gauge.read())).toEqual({ keyCount: 3, dataBytes: undefined });
  size.resolve(7);
  expect(await clock.settle(gauge.read())).toEqual({ keyCount: 3, dataBytes: 7 });
});

test("a damaged state has no figures", async () => {
  const scan = (): never => {
    throw new AspenError("corrupt", "damaged");
  };
  const space = { dataBytes: async () => 7 };
  const gauge = new DataGauge({ state: { machine: { scan } }, space, clock: createVirtualClock() });
  expect(await gauge.read()).toEqual({ keyCount: undefined, dataBytes: undefined });
});
