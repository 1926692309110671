import { expect, test, vi } from "vitest";
import type * as Search from "../src/search.ts";
import { SEARCH_SEED_VARIABLE, SEARCH_TIME_VARIABLE } from "../src/search.ts";

async function searchWith(seed: number, searchMs: number): Promise<typeof Search> {
  vi.resetModules();
  vi.stubEnv(SEARCH_SEED_VARIABLE, String(seed));
  vi.stubEnv(SEARCH_TIME_VARIABLE, String(searchMs));
  return import("../src/search.ts");
}

test("without time a search runs its first seed and no other", async () => {
  const { searchSeeds } = await searchWith(42, 0);
  const seeds: number[] = [];
  const report = await searchSeeds((seed) => seeds.push(seed));
  expect(seeds).toEqual([42]);
  expect(report).toEqual({ firstSeed: 42, seedCount: 1 });
});

test("a search continues with the next seeds, and a failure names its own", async () => {
  const { searchSeeds } = await searchWith(7, 60_000);
  const failing = searchSeeds((seed) => {
    if (seed === 9) throw new Error("lost a write");
  });
  await expect(failing).rejects.toThrow(
    /^seed 9: lost a write\nrepeat it: pnpm test --tier search FILE --seed 9 --seconds 0$/,
  );
});
