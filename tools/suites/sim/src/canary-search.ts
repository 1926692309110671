import { drawRunOptions } from "@aspenjs/simulation";
import type { SimulationCanary } from "./canaries.ts";
import { PROFILES, type Profile } from "./canary-profiles.ts";
import { crashText, simulateSeeds } from "./worker-pool.ts";
import type { SeedResult } from "./worker-message.ts";

/**
 * The most seeds that a search simulates. It stops at the first find, so only a miss costs them all. If one seed in 50
 * finds a bug, 1,000 seeds all miss it less than once in 100 million searches.
 */
export const SEED_BUDGET = 1_000;
/** A profile that rejects this many seeds in a row asks for options that are no longer drawn. */
const REJECTED_SEEDS_MAX = 20_000;

export interface CanarySearch {
  readonly canary: SimulationCanary;
  /** The number of seeds that were simulated. */
  readonly seedCount: number;
  /** The results with a violation. If it is empty, the bug was not found. */
  readonly finds: readonly SeedResult[];
  readonly cpuMs: number;
}

export interface CanarySearchOptions {
  /** Default: 1. */
  readonly firstSeed?: number;
  /** Default: `SEED_BUDGET`. */
  readonly seedsMax?: number;
  /** The search stops after this many finds. More than one show the rate at which seeds find the bug. Default: 1. */
  readonly findsMax?: number;
  readonly workerCount: number;
  readonly signal?: AbortSignal;
}

/** Simulates seeds with a planted bug until a checker finds it, or the budget is used up. */
export async function searchCanary(
  canary: SimulationCanary,
  { firstSeed = 1, seedsMax = SEED_BUDGET, findsMax = 1, workerCount, signal }: CanarySearchOptions,
): Promise<CanarySearch> {
  const profile = PROFILES[canary.name];
  const finds: SeedResult[] = [];
  let seedCount = 0;
  let cpuMs = 0;
  await simulateSeeds({
    seeds: seedsFor(profile, firstSeed, seedsMax),
    workerCount,
    signal,
    isTwice: false,
    canary,
    stateKind: canary.stateKind,
    suite: canary.suite,
    choices: profile?.choices,
    onResult: (result) => {
      seedCount += 1;
      cpuMs += result.cpuMs;
      if (result.violation !== undefined) finds.push(result);
      return finds.length < findsMax;
    },
    onCrash: (crash) => console.error(`${canary.name}: ${crashText(crash)}`),
  });
  return { canary, seedCount, finds, cpuMs };
}

/** Yields this many seeds that suit the profile, if there is one. @throws Error if no more seeds suit it */
export function* seedsFor(profile: Profile | undefined, firstSeed: number, count: number): Generator<number> {
  let rejectedCount = 0;
  for (let seed = firstSeed, left = count; left > 0; seed += 1) {
    if (profile?.suits(drawRunOptions(seed, profile.choices)) ?? true) {
      rejectedCount = 0;
      left -= 1;
      yield seed;
    } else if ((rejectedCount += 1) === REJECTED_SEEDS_MAX) {
      throw new Error(`none of ${REJECTED_SEEDS_MAX} seeds suits the profile: fit it to what drawRunOptions draws`);
    }
  }
}

/** Formats the results as a Markdown table, with one row for each planted bug. */
export function canaryTable(searches: readonly CanarySearch[]): string {
  const rows = searches.map(({ canary, seedCount, finds }) => {
    const checkers = new Set(finds.map(({ violation }) => violation?.checker));
    const cells = [canary.name, canary.why, seedCount, seedsText(finds) || "not found", [...checkers].join(", ")];
    return `| ${cells.join(" | ")} |`;
  });
  return [
    "| canary | what goes wrong | seeds simulated | found by seed | noticed by |",
    "|---|---|---|---|---|",
    ...rows,
  ].join("\n");
}

/** Says how a search ended, and after a miss what to do. */
export function searchText({ canary: { name, file }, seedCount, finds, cpuMs }: CanarySearch): string {
  const effort = `${seedCount} seeds in ${Math.round(cpuMs / 1_000)} s of CPU`;
  const violation = finds[0]?.violation;
  if (violation === undefined) {
    return (
      `${name}: NOT FOUND by ${effort}. Check that the change to ${file} is still a bug, that runs reach it, and that ` +
      `a checker looks at its effect. If the bug has only become rare, describe the runs that provoke it in ` +
      `tools/suites/sim/src/canary-profiles.ts, and measure the rate with: pnpm sim canaries --only ${name} --finds 5`
    );
  }
  const firstLine = violation.message.split("\n")[0] ?? "";
  return `${name}: ${effort}, found by seed ${seedsText(finds)}, ${violation.checker}: ${firstLine.slice(0, 160)}`;
}

function seedsText(finds: readonly SeedResult[]): string {
  return finds.map(({ seed }) => seed).join(", ");
}
