import { WRITE_LEVELS } from "@aspenjs/api/internal";
import { expect, test } from "vitest";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import { simulateRun } from "../src/run/simulate-run.ts";

async function metricsAt(writeLevel: number) {
  const drawn = drawRunOptions(1, { nodeCount: 3, chaosMs: 15_000, everydayMs: 0, faults: ["reset-connections"] });
  const { violation, metrics } = await simulateRun({ ...drawn, watcherCount: 1, thinkMsMax: 500, writeLevel });
  expect(violation).toBeUndefined();
  expect(metrics.turnChangesOrdered).toBeGreaterThan(50);
  expect(metrics.turnWritesFailed).toBeGreaterThan(0);
  return metrics;
}

test("a run has batches, and subscribers of both releases get them", async () => {
  const { writeBatches, writesBatched, batchesFollowed, batchesFolded } = await metricsAt(WRITE_LEVELS.batches);
  expect(writeBatches).toBeGreaterThan(10);
  expect(writesBatched).toBeGreaterThan(2 * writeBatches);
  expect(batchesFollowed).toBeGreaterThan(0);
  expect(batchesFolded).toBeGreaterThan(0);
});

test("below the write level of batches, each write has an entry of its own", async () => {
  expect((await metricsAt(WRITE_LEVELS.documentRows)).writeBatches).toBe(0);
});

test("most seeds draw the write level of batches, and some draw each lower one", () => {
  const levels = Array.from({ length: 100 }, (_, seed) => drawRunOptions(seed).writeLevel);
  expect(new Set(levels)).toEqual(new Set([WRITE_LEVELS.writeOrder, WRITE_LEVELS.documentRows, WRITE_LEVELS.batches]));
  expect(levels.filter((level) => level === WRITE_LEVELS.batches).length).toBeGreaterThan(66);
});
