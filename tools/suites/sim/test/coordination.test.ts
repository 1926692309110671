import { expect, test } from "vitest";
import { simulateCoordination } from "../src/simulations/coordination/simulate-coordination.ts";
import { findRun } from "../../../../packages/simulation/test/find-run.ts";

test("the primitives keep their guarantees under faults, and a seed repeats exactly", async () => {
  const { seed, report } = await findRun(simulateCoordination, ({ counts }) => (counts["batches of writes"] ?? 0) > 0);
  expect(await simulateCoordination(seed)).toEqual(report);
});

test("seed 1551293005, in which the sleep of a removed job stays pending although its worker stands still", async () => {
  const { violation } = await simulateCoordination(1551293005);
  expect(violation).toBeUndefined();
});
