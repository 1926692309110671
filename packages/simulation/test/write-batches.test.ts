import { expect, test } from "vitest";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import type { RunMetrics } from "../src/run/run-metrics.ts";
import { simulateRun } from "../src/run/simulate-run.ts";
import { findRun } from "./find-run.ts";

const CHOICES = { nodeCount: 3, chaosMs: 15_000, everydayMs: 0, faults: ["reset-connections"] };

/** Returns the metrics of a run in which many writes of one turn were ordered, and some failed. */
async function metricsWhere(hasReached: (metrics: RunMetrics) => boolean) {
  const { report } = await findRun(
    (seed) => simulateRun({ ...drawRunOptions(seed, CHOICES), watcherCount: 1, thinkMsMax: 500 }),
    ({ metrics }) => metrics.turnChangesOrdered > 50 && metrics.turnWritesFailed > 0 && hasReached(metrics),
  );
  return report.metrics;
}

test("a run has batches, and subscribers get them", async () => {
  const { writeBatches, writesBatched } = await metricsWhere(
    (metrics) => metrics.writeBatches > 10 && metrics.batchesFollowed > 0,
  );
  expect(writesBatched).toBeGreaterThan(2 * writeBatches);
});
