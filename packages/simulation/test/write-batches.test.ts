import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import { expect, test } from "vitest";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import type { RunMetrics } from "../src/run/run-metrics.ts";
import { simulateRun } from "../src/run/simulate-run.ts";
import { findRun } from "./find-run.ts";

const CHOICES = { nodeCount: 3, chaosMs: 15_000, everydayMs: 0, faults: ["reset-connections"] };

/** Returns the metrics of a run in which many writes of one turn were ordered, and some failed. */
async function metricsAt(writeLevel: number, hasReached: (metrics: RunMetrics) => boolean = () => true) {
  const { report } = await findRun(
    (seed) => simulateRun({ ...drawRunOptions(seed, CHOICES), watcherCount: 1, thinkMsMax: 500, writeLevel }),
    ({ metrics }) => metrics.turnChangesOrdered > 50 && metrics.turnWritesFailed > 0 && hasReached(metrics),
  );
  return report.metrics;
}

test("a run has batches, and subscribers of both releases get them", async () => {
  const { writeBatches, writesBatched } = await metricsAt(
    WRITE_LEVELS.ttlStep,
    (metrics) => metrics.writeBatches > 10 && metrics.batchesFollowed > 0 && metrics.batchesFolded > 0,
  );
  expect(writesBatched).toBeGreaterThan(2 * writeBatches);
});

test("below the write level of batches, each write has an entry of its own", async () => {
  expect((await metricsAt(WRITE_LEVELS.documentRows)).writeBatches).toBe(0);
});

test("most seeds draw the highest write level, and some draw each one without batches", () => {
  const levels = Array.from({ length: 100 }, (_, seed) => drawRunOptions(seed).writeLevel);
  expect(new Set(levels)).toEqual(new Set([WRITE_LEVELS.writeOrder, WRITE_LEVELS.documentRows, WRITE_LEVELS.ttlStep]));
  expect(levels.filter((level) => level === WRITE_LEVELS.ttlStep).length).toBeGreaterThan(66);
});
