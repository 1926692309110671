import { test } from "vitest";
import { CANARIES, type SimulationCanary } from "../src/canaries.ts";
import { searchCanaries } from "../src/canary-search.ts";

/**
 * Bugs that can take minutes to find. Most others are found by the first 20 seeds. A search starts at a seed that has found
 * the bug, which saves that time until the simulated code changes.
 */
const RARE_SEEDS: Readonly<Record<string, { firstSeed: number; seedsMax: number }>> = {
  "joint-phase-skipped": { firstSeed: 21, seedsMax: 100 },
  "keep-alive-without-effect": { firstSeed: 1, seedsMax: 500 },
  "lease-by-own-settings": { firstSeed: 32, seedsMax: 200 },
  "lease-ended-unseen": { firstSeed: 2, seedsMax: 200 },
  "lease-ignores-drift": { firstSeed: 62, seedsMax: 200 },
  "lease-outlives-transfer": { firstSeed: 1, seedsMax: 400 },
  "old-term-committed-by-counting": { firstSeed: 67, seedsMax: 200 },
  "promise-forgotten-at-restart": { firstSeed: 1, seedsMax: 200 },
  "purged-beyond-durable-state": { firstSeed: 10, seedsMax: 200 },
  "snapshot-never-tried-again": { firstSeed: 51, seedsMax: 500 },
  "watch-loses-what-does-not-fit": { firstSeed: 1, seedsMax: 500 },
  "watch-without-catching-up": { firstSeed: 31, seedsMax: 500 },
  "wiped-node-taken-back": { firstSeed: 7, seedsMax: 200 },
};
const SEEDS_MAX = 100;

export const COMMON_BUGS = CANARIES.filter(({ name }) => !(name in RARE_SEEDS));
export const RARE_BUGS = CANARIES.filter(({ name }) => name in RARE_SEEDS);

export function testPlantedBugs(canaries: readonly SimulationCanary[]): void {
  test.concurrent.for(canaries)("the simulation finds the planted bug $name", async (canary, { expect }) => {
    const [search] = await searchCanaries([canary], {
      seedsMax: SEEDS_MAX,
      ...RARE_SEEDS[canary.name],
      workerCount: 1,
    });
    expect(search?.found).toBeDefined();
  });
}
