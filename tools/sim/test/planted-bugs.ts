import { test } from "vitest";
import { CANARIES, type SimulationCanary } from "../src/canaries.ts";
import { searchCanaries } from "../src/canary-search.ts";

/**
 * Bugs that can take minutes to find. A search starts at a seed that has found the bug, which saves that time until
 * the simulated code changes.
 */
const RARE_SEEDS: Readonly<Record<string, { firstSeed: number; seedsMax: number }>> = {
  "joint-phase-skipped": { firstSeed: 117, seedsMax: 100 },
  "keep-alive-without-effect": { firstSeed: 11, seedsMax: 500 },
  "lease-by-own-settings": { firstSeed: 94, seedsMax: 200 },
  "lease-ended-unseen": { firstSeed: 11, seedsMax: 200 },
  "lease-ignores-drift": { firstSeed: 114, seedsMax: 200 },
  "lease-outlives-transfer": { firstSeed: 1, seedsMax: 400 },
  "old-term-committed-by-counting": { firstSeed: 92, seedsMax: 200 },
  "promise-forgotten-at-restart": { firstSeed: 1, seedsMax: 200 },
  "purged-beyond-durable-state": { firstSeed: 16, seedsMax: 200 },
  "snapshot-never-tried-again": { firstSeed: 64, seedsMax: 500 },
  "watch-loses-what-does-not-fit": { firstSeed: 31, seedsMax: 500 },
  "watch-without-catching-up": { firstSeed: 31, seedsMax: 500 },
  "wiped-node-taken-back": { firstSeed: 7, seedsMax: 200 },
};
/** Other bugs that the first five seeds miss. */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  "founders-are-guessed": 13,
  "foundings-look-alike": 5,
  "full-member-is-ignored": 14,
  "late-append-truncates": 9,
  "learner-counts": 15,
  "next-secret-is-not-sent": 19,
  "queue-closes-before-its-workers": 53,
  "queue-frees-a-slot-early": 10,
  "queue-replaces-a-running-job": 22,
  "queue-replaces-a-started-job": 26,
  "queue-runs-one-id-twice": 9,
  "queue-snooze-misses-a-wake-up": 8,
  "queue-takes-permits-for-a-claim": 7,
  "read-not-awaited": 15,
  "redial-never": 14,
  "voter-lacks-large-values": 33,
  "watch-begins-behind-the-cluster": 83,
  "watch-resumes-too-early": 7,
  "wrong-state-is-kept": 16,
};
const SEEDS_MAX = 100;

export const COMMON_BUGS = CANARIES.filter(({ name }) => !(name in RARE_SEEDS));
export const RARE_BUGS = CANARIES.filter(({ name }) => name in RARE_SEEDS);

export function testPlantedBugs(canaries: readonly SimulationCanary[]): void {
  test.concurrent.for(canaries)("the simulation finds the planted bug $name", async (canary, { expect }) => {
    const [search] = await searchCanaries([canary], {
      firstSeed: FIRST_SEEDS[canary.name] ?? 1,
      seedsMax: SEEDS_MAX,
      ...RARE_SEEDS[canary.name],
      workerCount: 1,
    });
    expect(search?.found).toBeDefined();
  });
}
