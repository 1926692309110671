import { mutated } from "./mutator.ts";
import type { SeededRandom } from "./seeded-random.ts";
import type { AnyTarget } from "./target.ts";

/** The largest input that mutation produces, because many small inputs find more than a few large ones. */
const INPUT_BYTES_MAX = 65_536;
/** How many of the latest inputs that reached new code count as the newest, which are mutated more often. */
const NEWEST = 16;
const REPAIR_ONE_IN = 2;
const INNER_ONE_IN = 2;

/** The inputs from which new ones are made. */
export interface Corpus {
  /** Valid inputs. */
  readonly seeds: readonly Uint8Array[];
  /** Inputs that reached new code, in the order in which they were found. */
  readonly found: readonly Uint8Array[];
}

/** A mutation of an input in the corpus, determined by the random numbers alone. */
export function nextInput(target: AnyTarget, corpus: Corpus, random: SeededRandom): Uint8Array {
  const { frameBytesMax, dictionary = [], inner } = target;
  const options = { dictionary, bytesMax: Math.min(frameBytesMax + 1, INPUT_BYTES_MAX) };
  const base = pick(corpus, random);
  const opened = inner !== undefined && random.isOneIn(INNER_ONE_IN) ? inner.open(base) : undefined;
  const input =
    inner === undefined || opened === undefined
      ? mutated(base, pick(corpus, random), random, options)
      : inner.close(mutated(opened, inner.open(pick(corpus, random)) ?? opened, random, options));
  return random.isOneIn(REPAIR_ONE_IN) ? (target.repair?.(input) ?? input) : input;
}

/**
 * Picks an input to mutate, equally often from the seeds, the newest finds and the whole corpus. Otherwise the few
 * valid seeds would be rare among the many inputs that are merely refused in new ways.
 */
function pick({ seeds, found }: Corpus, random: SeededRandom): Uint8Array {
  const newest = found.slice(-NEWEST);
  const pool = random.pick([seeds, newest.length === 0 ? seeds : newest, [...seeds, ...found]]);
  return pool[random.below(pool.length)] ?? new Uint8Array();
}
