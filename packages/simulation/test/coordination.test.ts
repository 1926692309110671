import { expect, test } from "vitest";
import { simulateCoordination } from "../src/coordination/simulate-coordination.ts";
import { findRun } from "./find-run.ts";

test("the primitives keep their guarantees under faults, and a seed repeats exactly", async () => {
  const { seed, report } = await findRun(simulateCoordination, ({ counts }) => counts["batches of writes"] > 0);
  expect(await simulateCoordination(seed)).toEqual(report);
});
