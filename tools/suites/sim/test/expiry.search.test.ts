import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { simulateExpiry } from "../src/simulations/expiry/simulate-expiry.ts";

test("keys expire on time with every seed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateExpiry(seed);
    expect(violation, `pnpm sim expiry --seed ${seed} --trace`).toBeUndefined();
  });
});
