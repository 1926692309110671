import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { simulateTexts } from "../src/simulations/yjs/simulate-texts.ts";

test("a shared text keeps its edits with every seed", async () => {
  await searchSeeds(async (seed) => {
    const { violation } = await simulateTexts(seed);
    expect(violation, `pnpm sim texts --seed ${seed} --trace`).toBeUndefined();
  });
});
