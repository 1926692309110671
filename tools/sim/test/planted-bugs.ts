import { availableParallelism } from "node:os";
import { test } from "vitest";
import { CANARIES, type SimulationCanary } from "../src/canaries.ts";
import { searchCanaries } from "../src/canary-search.ts";

/** Bugs that take minutes to find, and how many seeds they may need. Most others are found by the first 20 seeds. */
const RARE_SEEDS_MAX: Readonly<Record<string, number>> = {
  "joint-phase-skipped": 100,
  "keep-alive-without-effect": 500,
  "lease-by-own-settings": 200,
  "lease-ended-unseen": 200,
  "lease-ignores-drift": 200,
  "lease-outlives-transfer": 400,
  "old-term-committed-by-counting": 200,
  "promise-forgotten-at-restart": 200,
  "purged-beyond-durable-state": 200,
  "snapshot-never-tried-again": 500,
  "watch-loses-what-does-not-fit": 500,
  "watch-without-catching-up": 500,
  "wiped-node-taken-back": 200,
};
const SEEDS_MAX = 100;

export const COMMON_BUGS = CANARIES.filter(({ name }) => !(name in RARE_SEEDS_MAX));
export const RARE_BUGS = CANARIES.filter(({ name }) => name in RARE_SEEDS_MAX);

export function testPlantedBugs(canaries: readonly SimulationCanary[]): void {
  // A rare bug has all cores to itself.
  const concurrent = canaries !== RARE_BUGS;
  test.for(canaries)("the simulation finds the planted bug $name", { concurrent }, async (canary, { expect }) => {
    const rareSeedsMax = RARE_SEEDS_MAX[canary.name];
    const workerCount = rareSeedsMax === undefined ? 1 : availableParallelism();
    const [search] = await searchCanaries([canary], { seedsMax: rareSeedsMax ?? SEEDS_MAX, workerCount });
    expect(search?.found).toBeDefined();
  });
}
