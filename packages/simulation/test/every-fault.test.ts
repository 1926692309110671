import { expect, test } from "vitest";
import { FAULTS } from "../src/faults/fault-catalogue.ts";
import { drawRunOptions } from "../src/options/draw-run-options.ts";
import { simulateRun } from "../src/run/simulate-run.ts";
import { findRun } from "./find-run.ts";

/** A run loses at most one machine for good, so these faults need runs of their own. */
const runs = [
  ["every fault except an erased disk", FAULTS.filter(({ name }) => name !== "machine-wiped")],
  ["an erased disk", FAULTS.filter(({ name }) => name === "machine-wiped")],
] as const;

test.each(runs)("the cluster recovers from %s, one after another", async (_name, faults) => {
  const mishaps = faults.map(({ name, durationMsMin }, position) => {
    return { name, atMs: 0, durationMs: durationMsMin, seed: position };
  });
  const choices = { nodeCount: 3, chaosMs: 0, everydayMs: 1_000, faults: [] };
  // A fault is skipped if the cluster is not in the state that it needs.
  await findRun(
    (seed) => simulateRun({ ...drawRunOptions(seed, choices), mishaps }),
    ({ metrics }) => faults.every(({ name }) => name in metrics.faults),
  );
});

test("drawn plans contain every fault", () => {
  const planned = new Set<string>();
  for (let seed = 1; seed <= 500 && planned.size < FAULTS.length; seed += 1) {
    for (const { name } of drawRunOptions(seed).plan) planned.add(name);
  }
  expect([...planned].toSorted()).toEqual(FAULTS.map(({ name }) => name).toSorted());
});
