/**
 * Support for randomized tests, called searches, which try one seed after another until their time is over. `pnpm
 * test --tier search` runs them all, and a failure names the command that repeats it.
 */

/** The environment variable with the milliseconds that each search may take. */
export const SEARCH_TIME_VARIABLE = "ASPEN_SEARCH_MS";
/** The environment variable with the first seed of every search. */
export const SEARCH_SEED_VARIABLE = "ASPEN_SEARCH_SEED";

/** The environment of the unit and system tests, in which every search runs one round, always with the same seed. */
export const FIXED_SEED_ENVIRONMENT = { [SEARCH_SEED_VARIABLE]: "1", [SEARCH_TIME_VARIABLE]: "0" };

const SEARCH_MS_DEFAULT = 5_000;
const SEED_BOUND = 2 ** 31;

/** The time that a search may take. It is exported for tests that do not loop with `searchSeeds`. */
export const searchMs = numberOf(SEARCH_TIME_VARIABLE) ?? SEARCH_MS_DEFAULT;

/** The first seed of a search. It differs from run to run, except in unit and system tests and with `--seed`. */
export const searchSeed = numberOf(SEARCH_SEED_VARIABLE) ?? Date.now() % SEED_BOUND;

export interface SearchReport {
  readonly firstSeed: number;
  readonly seedCount: number;
}

/**
 * Runs the round with each seed from `searchSeed` on, at least once, until the time is over.
 * @throws Error which names the seed, with the failure of the round as its cause
 */
export async function searchSeeds(round: (seed: number) => unknown, durationMs = searchMs): Promise<SearchReport> {
  const endsAtMs = performance.now() + durationMs;
  let seed = searchSeed;
  do {
    try {
      await round(seed);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`seed ${seed}: ${reason}\nrepeat it: ${repeatCommand(seed)}`, { cause: error });
    }
    seed += 1;
  } while (performance.now() < endsAtMs);
  const report = { firstSeed: searchSeed, seedCount: seed - searchSeed };
  console.log(`searched ${report.seedCount} seeds from ${report.firstSeed}`);
  return report;
}

/** Returns the command that repeats just this seed. With a time of 0 seconds, a search runs one round. */
export function repeatCommand(seed: number): string {
  return `pnpm test --tier search FILE --seed ${seed} --seconds 0`;
}

function numberOf(variable: string): number | undefined {
  const text = process.env[variable];
  return text === undefined || text === "" ? undefined : Number(text);
}
