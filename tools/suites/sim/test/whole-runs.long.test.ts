/** The unit tests make these checks with short runs and scripts. */
import { drawRunOptions, simulateRun } from "@aspenjs/simulation";
import { expect, test } from "vitest";
import { simulateDeploys, simulateDiscovery } from "../src/simulations/deploys/simulate-deploys.ts";
import { findRun } from "../../../../packages/simulation/test/find-run.ts";

test.each([
  ["deploys", simulateDeploys],
  ["discovery", simulateDiscovery],
])("a seed of %s draws the same steps again, and repeats exactly", async (_name, simulate) => {
  const first = await simulate(1);
  expect(first.violation).toBeUndefined();
  expect(await simulate(1)).toEqual(first);
});

test("the order of the log explains all answers of a whole run, so that no order is searched for", async () => {
  const { report } = await findRun(
    (seed) => simulateRun(drawRunOptions(seed)),
    ({ metrics }) => metrics.callsUnknown > 0,
  );
  expect(report.metrics.orderSteps).toBeLessThanOrEqual(report.metrics.callsOrdered);
});
