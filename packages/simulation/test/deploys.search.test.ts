import { searchSeeds } from "@aspenjs/search";
import { expect, test } from "vitest";
import { simulateDeploys } from "../src/deploys/simulate-deploys.ts";

test("copies that come and go stay one cluster, and lose nothing, with every seed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateDeploys(seed);
    expect(violation, `pnpm sim deploys --seed ${seed} --trace`).toBeUndefined();
  });
});
