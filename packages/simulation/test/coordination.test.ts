import { expect, test } from "vitest";
import { simulateCoordination } from "../src/coordination/simulate-coordination.ts";

test("the primitives keep their guarantees under faults, and a seed repeats exactly", async () => {
  const first = await simulateCoordination(1);
  expect(first.violation).toBeUndefined();
  expect(first.counts["batches of writes"]).toBeGreaterThan(0);
  expect(await simulateCoordination(1)).toEqual(first);
});

// In both, a registration's update under a lost lease arrived after a later one.
test.each([206, 374])("seed %i, which once failed, passes", async (seed) => {
  expect((await simulateCoordination(seed)).violation).toBeUndefined();
});

test("seed 84 passes, in which an aborted call once made a client avoid the leader", async () => {
  expect((await simulateCoordination(84)).violation).toBeUndefined();
});
