import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { simulateRestores } from "../src/simulations/deploys/restores/simulate-restores.ts";
import { simulateDeploys, simulateDiscovery } from "../src/simulations/deploys/simulate-deploys.ts";

test("copies that come and go stay one cluster, and lose nothing, with every seed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateDeploys(seed);
    expect(violation, `pnpm sim deploys --seed ${seed} --trace`).toBeUndefined();
  });
});

test("so do copies that have no list, and find each other by discovery", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateDiscovery(seed);
    expect(violation, `pnpm sim discovery --seed ${seed} --trace`).toBeUndefined();
  });
});

test("a service that loses its disks is restored once, to a state that it has committed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateRestores(seed);
    expect(violation, `pnpm sim restores --seed ${seed} --trace`).toBeUndefined();
  });
});
