import type { SimulationCanary } from "./canaries.ts";
import { crashText, simulateSeeds } from "./worker-pool.ts";
import type { SeedResult } from "./worker-message.ts";

export interface CanarySearch {
  readonly canary: SimulationCanary;
  /** The number of seeds that were simulated. */
  readonly seedCount: number;
  /** The first result with a violation. `undefined`: the bug was not found. */
  readonly found: SeedResult | undefined;
}

export interface CanarySearchOptions {
  /** The seed with which each search starts. Default: 1. */
  readonly firstSeed?: number;
  readonly seedsMax: number;
  readonly workerCount: number;
}

/** Simulates seeds with each planted bug until a checker finds it. */
export async function searchCanaries(
  canaries: readonly SimulationCanary[],
  options: CanarySearchOptions,
): Promise<readonly CanarySearch[]> {
  const searches: CanarySearch[] = [];
  for (const canary of canaries) {
    const search = await searchCanary(canary, options);
    console.error(searchText(search));
    searches.push(search);
  }
  return searches;
}

async function searchCanary(
  canary: SimulationCanary,
  { firstSeed = 1, seedsMax, workerCount }: CanarySearchOptions,
): Promise<CanarySearch> {
  let seedCount = 0;
  let found: SeedResult | undefined;
  await simulateSeeds({
    seeds: Array.from({ length: seedsMax }, (_, position) => firstSeed + position),
    workerCount,
    isTwice: false,
    canary,
    stateKind: canary.stateKind,
    suite: canary.suite,
    choices: canary.choices,
    onResult: (result) => {
      seedCount += 1;
      if (result.violation !== undefined) found = result;
      return found === undefined;
    },
    onCrash: (crash) => console.error(`${canary.name}: ${crashText(crash)}`),
  });
  return { canary, seedCount, found };
}

/** Formats the results as a Markdown table, with one row for each planted bug. */
export function canaryTable(searches: readonly CanarySearch[]): string {
  const rows = searches.map(({ canary, seedCount, found }) => {
    const result =
      found === undefined ? ["not found", "", ""] : [seedCount, found.seed, found.violation?.checker ?? ""];
    return `| ${[canary.name, canary.why, ...result].join(" | ")} |`;
  });
  return [
    "| canary | what goes wrong | seeds needed | found by seed | noticed by |",
    "|---|---|---|---|---|",
    ...rows,
  ].join("\n");
}

function searchText({ canary, seedCount, found }: CanarySearch): string {
  if (found?.violation === undefined) return `${canary.name}: NOT FOUND`;
  const { checker, message } = found.violation;
  const firstLine = message.split("\n")[0] ?? "";
  return `${canary.name}: ${seedCount} seeds, found by seed ${found.seed}, ${checker}: ${firstLine.slice(0, 160)}`;
}
