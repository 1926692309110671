import { expect, test } from "vitest";
import { drawRunOptions } from "../options/draw-run-options.ts";
import type { RunOptions } from "../options/run-options.ts";
import type { RunReport } from "./simulate-run.ts";
import { shrinkRun } from "./shrink-run.ts";

/** Simulates runs that fail only with two certain faults and at least two clients. */
function createFailing(options: RunOptions) {
  const needed = [options.plan[3], options.plan[7]].map((fault) => fault?.seed);
  const simulated: RunOptions[] = [];
  const simulate = (tried: RunOptions): Promise<RunReport> => {
    simulated.push(tried);
    const isFailing = needed.every((seed) => tried.plan.some((fault) => fault.seed === seed)) && tried.clientCount >= 2;
    const checker = tried.groupCount === 1 ? "another checker" : "the checker";
    const violation = isFailing ? { checker, message: "it fails", atUs: 30_000_000 } : undefined;
    return Promise.resolve({ options: tried, violation, metrics: {}, traceHash: "" } as unknown as RunReport);
  };
  return { needed, simulated, simulate };
}

const PLAN = Array.from({ length: 12 }, (_, seed) => ({
  atMs: 3_000 * seed,
  name: "slow-disk",
  durationMs: 500,
  seed,
}));
const OPTIONS: RunOptions = { ...drawRunOptions(3), plan: PLAN, clientCount: 5, groupCount: 3, nodeCount: 3 };

test("the shrunk run fails in the same way, and has no needless fault or client", async () => {
  const { needed, simulate } = createFailing(OPTIONS);
  const { report } = await shrinkRun(await simulate(OPTIONS), { simulate, runsMax: 500 });
  expect(report.options.plan.map(({ seed }) => seed)).toEqual(needed);
  expect(report.options.clientCount).toBe(2);
  // With one group another checker fails, which is another violation.
  expect(report.options.groupCount).toBe(3);
  expect(report.violation?.checker).toBe("the checker");
});

test("the number of runs is limited, and the result always fails", async () => {
  for (const runsMax of [0, 1, 5, 12]) {
    const { simulated, simulate } = createFailing(OPTIONS);
    const { report, runs } = await shrinkRun(await simulate(OPTIONS), { simulate, runsMax });
    expect(runs).toBeLessThanOrEqual(runsMax);
    expect(simulated.length).toBe(runs + 1);
    expect(report.violation).toBeDefined();
  }
});
