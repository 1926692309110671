import { test } from "vitest";
import type { SimulationCanary } from "../src/canaries.ts";
import { PROFILES } from "../src/canary-profiles.ts";
import { searchCanary, searchText, SEED_BUDGET } from "../src/canary-search.ts";
import { collectResults } from "../src/worker-pool.ts";

/** A miss must end with its advice and not with a timeout, so the time suffices for the whole budget. */
const OPTIONS = { timeout: SEED_BUDGET * 20_000 };

export function testPlantedBugs(canaries: readonly SimulationCanary[]): void {
  test.concurrent.for(canaries)("the simulation finds the planted bug $name", OPTIONS, async (canary, context) => {
    const { expect, signal } = context;
    const search = await searchCanary(canary, { workerCount: 1, signal });
    console.log(searchText(search));
    expect(search.finds, searchText(search)).toHaveLength(1);

    // No other test runs the options of a profile, so a violation might have another cause than the planted bug.
    const choices = PROFILES[canary.name]?.choices;
    if (choices === undefined) return;
    const seeds = search.finds.map(({ seed }) => seed);
    const [control] = await collectResults({ seeds, choices, workerCount: 1, isTwice: false });
    expect(control, "the same run without the planted bug").toMatchObject({ seed: seeds[0] });
    expect(control?.violation, "the same run without the planted bug").toBeUndefined();
  });
}
