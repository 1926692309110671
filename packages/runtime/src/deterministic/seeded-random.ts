import { assert } from "../errors/assert.ts";
import type { Random } from "../ports/random.ts";

/** A probability in whole numbers: `numerator` times out of `denominator`. */
export interface Ratio {
  readonly numerator: number;
  readonly denominator: number;
}

/** The probability zero. */
export const NEVER: Ratio = { numerator: 0, denominator: 1 };

/** The probability `numerator` in `denominator`. Both are whole numbers, so that runs repeat exactly. */
export function ratio(numerator: number, denominator: number): Ratio {
  assert(Number.isSafeInteger(numerator) && Number.isSafeInteger(denominator), "a ratio has whole numbers");
  assert(numerator >= 0 && denominator > 0 && numerator <= denominator, "a ratio lies between 0 and 1");
  return { numerator, denominator };
}

const BOUND_MAX = 2 ** 32;

/**
 * Pseudo-random numbers for tests and simulations, never for secrets. The same seed gives the same numbers on every
 * machine and Node version, because all arithmetic is on 32-bit integers. Each subsystem draws from a child generator
 * named after its use, so that one more draw in one subsystem does not change what the others draw.
 *
 * The generator is xoroshiro128+ (Blackman and Vigna), its 64-bit words kept as pairs of 32-bit halves.
 */
export class SeededRandom implements Random {
  readonly #seed: number;
  #word0High: number;
  #word0Low: number;
  #word1High: number;
  #word1Low: number;

  constructor(seed: number) {
    this.#seed = seed >>> 0;
    // Saved seeds depend on this initial state: changing it changes every simulated run.
    this.#word0High = -1;
    this.#word0Low = ~this.#seed;
    this.#word1High = this.#seed | 0;
    this.#word1Low = 0;
  }

  child(label: string): SeededRandom {
    return new SeededRandom(childSeed(this.#seed, label));
  }

  below(bound: number): number {
    assert(Number.isInteger(bound) && bound >= 1 && bound <= BOUND_MAX, "a bound is from 1 to 2^32");
    // Numbers above the last whole multiple of the bound are drawn again: they would make small results more likely.
    const uniformBelow = BOUND_MAX - (BOUND_MAX % bound);
    for (;;) {
      const drawn = this.#next() >>> 0;
      if (drawn < uniformBelow) return drawn % bound;
    }
  }

  bytes(byteLength: number): Uint8Array {
    return Uint8Array.from({ length: byteLength }, () => this.below(256));
  }

  /** Returns a random integer from `min` to `max`, both included. */
  between(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  chance({ numerator, denominator }: Ratio): boolean {
    return numerator > 0 && this.below(denominator) < numerator;
  }

  pick<Item>(items: readonly Item[]): Item {
    assert(items.length > 0, "an empty list has no item to pick");
    return items[this.below(items.length)] as Item;
  }

  shuffled<Item>(items: readonly Item[]): readonly Item[] {
    const order = [...items];
    for (let position = order.length - 1; position > 0; position -= 1) {
      const other = this.below(position + 1);
      [order[position], order[other]] = [order[other] as Item, order[position] as Item];
    }
    return order;
  }

  /** One step of xoroshiro128+: returns the low 32 bits of the sum of both words, and advances the state. */
  #next(): number {
    const high0 = this.#word0High;
    const low0 = this.#word0Low;
    const sum = (low0 + this.#word1Low) | 0;
    const mixedHigh = this.#word1High ^ high0;
    const mixedLow = this.#word1Low ^ low0;
    this.#word0Low = (low0 << 24) ^ (high0 >>> 8) ^ mixedLow ^ (mixedLow << 16);
    this.#word0High = (high0 << 24) ^ (low0 >>> 8) ^ mixedHigh ^ ((mixedHigh << 16) | (mixedLow >>> 16));
    this.#word1Low = (mixedHigh << 5) ^ (mixedLow >>> 27);
    this.#word1High = (mixedLow << 5) ^ (mixedHigh >>> 27);
    return sum;
  }
}

/** FNV-1a over the label, started from the seed, then mixed so that similar labels give unrelated seeds. */
function childSeed(seed: number, label: string): number {
  let hash = (seed ^ 0x811c9dc5) >>> 0;
  for (let position = 0; position < label.length; position += 1) {
    hash = Math.imul(hash ^ label.charCodeAt(position), 0x01000193) >>> 0;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b) >>> 0;
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35) >>> 0;
  return (hash ^ (hash >>> 16)) >>> 0;
}
