import { compareKeys } from "@aspenjs/kv";

/** What a block of keys (see `key-blocks.ts`) says about its deadlines. */
export interface DeadlineOutline {
  readonly lower: string;
  readonly keyCount: number;
  /** The earliest deadline of its keys, or `Infinity`. */
  readonly floorMs: number;
  /** The checksum of its row in `block_deadlines`, which it has unless `floorMs` is `Infinity`. */
  readonly deadlinesCrc: number;
}

/**
 * Counts the keys of whole blocks, and reads each block at most once. One transaction may count 1,000 ranges. It reads only
 * the blocks from the lowest to the highest bound so far, so counting a queue costs little beside a million other keys.
 */
export class BlockCounts {
  readonly #read: (lower: string, upper: string) => Iterable<DeadlineOutline>;
  readonly #deadlinesOf: (block: DeadlineOutline) => Float64Array;
  #known: { lower: string; upper: string } | undefined;
  /** For each known bound, how many more keys lie below it than below the first one that was asked for. */
  readonly #ranks = new Map<string, number>();
  readonly #expiring: (DeadlineOutline & { readonly rank: number; deadlines: Float64Array | undefined })[] = [];

  /** @param read returns the blocks between two bounds, and throws unless they cover that range exactly */
  constructor(
    read: (lower: string, upper: string) => Iterable<DeadlineOutline>,
    deadlinesOf: (block: DeadlineOutline) => Float64Array,
  ) {
    this.#read = read;
    this.#deadlinesOf = deadlinesOf;
  }

  /** Counts the keys between the lower bounds of two blocks, without expired ones. For other bounds it returns `NaN`. */
  between(lower: string, upper: string, expiredByMs: number): number {
    if (lower === upper) return 0;
    const known = (this.#known ??= { lower, upper: lower });
    if (compareKeys(lower, known.lower) < 0) known.lower = this.#extend(known.lower, lower);
    if (compareKeys(upper, known.upper) > 0) known.upper = this.#extend(known.upper, upper);
    const [start = NaN, end = NaN] = [this.#ranks.get(lower), this.#ranks.get(upper)];
    let count = end - start;
    for (const block of this.#expiring) {
      if (block.floorMs > expiredByMs || block.rank < start || block.rank >= end) continue;
      block.deadlines ??= this.#deadlinesOf(block);
      for (const deadlineMs of block.deadlines) if (deadlineMs <= expiredByMs) count -= 1;
    }
    return count;
  }

  /** Reads the blocks from an edge of the known range to a bound outside it, and returns that bound. */
  #extend(edge: string, bound: string): string {
    const isBelow = compareKeys(bound, edge) < 0;
    const blocks = [...(isBelow ? this.#read(bound, edge) : this.#read(edge, bound))];
    let rank = (this.#ranks.get(edge) ?? 0) - (isBelow ? blocks.reduce((sum, { keyCount }) => sum + keyCount, 0) : 0);
    for (const { lower, keyCount, floorMs, deadlinesCrc } of blocks) {
      this.#ranks.set(lower, rank);
      if (floorMs < Infinity)
        this.#expiring.push({ lower, keyCount, floorMs, deadlinesCrc, rank, deadlines: undefined });
      rank += keyCount;
    }
    this.#ranks.set(isBelow ? edge : bound, rank);
    return bound;
  }
}
