import { expect } from "vitest";
import type { Violation } from "../src/observation/trace.ts";

/** If one seed in three reaches a situation, this many all miss it less than once in 100 million searches. */
const SEED_BUDGET = 50;

/**
 * Simulates seeds until a run reaches a situation. A test that named such a seed would fail when the simulated code
 * changes. Every run on the way must pass.
 */
export async function findRun<Report extends { readonly violation: Violation | undefined }>(
  simulate: (seed: number) => Promise<Report>,
  hasReached: (report: Report) => boolean,
): Promise<{ readonly seed: number; readonly report: Report }> {
  for (let seed = 1; seed <= SEED_BUDGET; seed += 1) {
    const report = await simulate(seed);
    expect(report.violation, `seed ${seed}`).toBeUndefined();
    if (hasReached(report)) return { seed, report };
  }
  throw new Error(
    `none of ${SEED_BUDGET} seeds reaches ${String(hasReached)}: ` +
      "check that the code can still get there, and choose options or steps that provoke it",
  );
}
