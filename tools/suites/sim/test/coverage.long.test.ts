import type { RunMetrics } from "@aspenjs/simulation";
import { FAULTS, OPERATIONS, sumMetrics } from "@aspenjs/simulation/internal";
import { expect, onTestFinished, test } from "vitest";
import { crashText, SimulationWorker } from "../src/worker-pool.ts";

const SEEDS_MAX = 200;
const FAULT_POINTS_KNOWN = 6;
/** A new leader holds writes back until it has applied all earlier entries, so its stamps are never behind log time. */
const ALWAYS_ZERO = "logTimeBehindMsMax";

function missingFrom({ faults, faultPoints, operations, ...counts }: RunMetrics): string[] {
  const points = Object.keys(faultPoints);
  const unmet = Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [name] : []));
  return [
    ...unmet.filter((name) => name !== ALWAYS_ZERO),
    ...FAULTS.map(({ name }) => name).filter((name) => !(name in faults)),
    ...OPERATIONS.filter((name) => !(name in operations)),
    ...(points.length === FAULT_POINTS_KNOWN ? [] : [`${FAULT_POINTS_KNOWN} fault points, not ${points.join(", ")}`]),
  ];
}

test("the first seeds meet every fault, fault point, operation and count", async () => {
  const worker = new SimulationWorker();
  onTestFinished(() => worker.stop());
  const runs: RunMetrics[] = [];
  let missing = ["everything"];
  for (let seed = 1; seed <= SEEDS_MAX && missing.length > 0; seed += 1) {
    const stateKind = seed % 10 === 0 ? "sqlite" : "memory";
    const message = await worker.simulate({ seed, choices: {}, isTwice: false, stateKind });
    if (message.kind === "crashed") throw new Error(crashText(message.crash));
    const { violation, metrics } = message.result;
    expect(violation, `seed ${seed}`).toBeUndefined();
    if (metrics === undefined) throw new Error(`seed ${seed} has no metrics`);
    expect(metrics[ALWAYS_ZERO], `seed ${seed}`).toBe(0);
    runs.push(metrics);
    missing = missingFrom(runs.reduce((total, run) => sumMetrics(total, run)));
  }
  expect(missing).toEqual([]);
  console.log(`all were met by ${runs.length} seeds`);
});
