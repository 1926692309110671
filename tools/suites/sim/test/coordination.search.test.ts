import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { simulateCoordination } from "../src/simulations/coordination/simulate-coordination.ts";

test("the primitives of coordination keep their guarantees with every seed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateCoordination(seed);
    expect(violation, `pnpm sim coordination --seed ${seed} --trace`).toBeUndefined();
  });
});
