import { expect, test } from "vitest";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import type { RunOptions } from "../src/options/run-options.ts";
import { simulateRun } from "../src/run/simulate-run.ts";
import { findRun } from "./find-run.ts";

const CHOICES = { chaosMs: 5_000, everydayMs: 20_000 };

test("a run can be repeated from its saved options, and another seed gives another run", async () => {
  const options = drawRunOptions(12, CHOICES);
  const first = await simulateRun(options);
  const second = await simulateRun(JSON.parse(JSON.stringify(options)) as RunOptions);
  const other = await simulateRun(drawRunOptions(13, CHOICES));
  expect(second.traceHash).toBe(first.traceHash);
  expect(second.metrics).toEqual(first.metrics);
  expect(other.traceHash).not.toBe(first.traceHash);
});

test("the seed decides the plan, and each planned fault has a seed of its own", () => {
  // Faults are at most 9 s apart.
  const choices = { chaosMs: 60_000 };
  const { plan } = drawRunOptions(14, choices);
  expect(plan.length).toBeGreaterThan(5);
  expect(drawRunOptions(14, choices).plan).toEqual(plan);
  expect(new Set(plan.map(({ seed }) => seed)).size).toBe(plan.length);
});

test("the order of the log explains all answers, so that no order is searched for", async () => {
  const { report } = await findRun(
    (seed) => simulateRun(drawRunOptions(seed, { nodeCount: 3, chaosMs: 10_000, everydayMs: 0 })),
    ({ metrics }) => metrics.callsUnknown > 0,
  );
  expect(report.metrics.orderSteps).toBeLessThanOrEqual(report.metrics.callsOrdered);
});
