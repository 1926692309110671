import { assert } from "../errors/assert.ts";

/** The entries from `firstIndex` up to the next run have `term`. */
export interface TermRun {
  readonly term: number;
  readonly firstIndex: number;
}

/**
 * The term of every entry in a log, stored as one run per term: terms change rarely, so that a long log needs a few
 * numbers. Runs ascend in index and in term, and cover the entries after the purge point without a gap.
 */
export class TermRuns {
  readonly #runs: TermRun[];
  #lastIndex: number;

  /**
   * The runs cover the indexes from `purgedIndex + 1` to `lastIndex`. Without runs, the next entry is `purgedIndex +
   * 1`.
   */
  constructor(purgedIndex: number, runs: readonly TermRun[] = [], lastIndex: number = purgedIndex) {
    assert(runs.length > 0 === lastIndex > purgedIndex, "runs cover the log from its purge point to its last entry");
    this.#runs = [...runs];
    this.#lastIndex = lastIndex;
  }

  get list(): readonly TermRun[] {
    return [...this.#runs];
  }

  push(term: number, index: number): void {
    // The messages of these assertions are constants, because this runs for every appended entry.
    assert(index === this.#lastIndex + 1, "an entry follows the last one without a gap");
    const newest = this.#runs.at(-1);
    assert(newest === undefined || newest.term <= term, "the terms of a log never decrease");
    if (newest?.term !== term) this.#runs.push({ term, firstIndex: index });
    this.#lastIndex = index;
  }

  /** `undefined` when the log does not hold an entry at this index. */
  termAt(index: number): number | undefined {
    if (index > this.#lastIndex) return undefined;
    // Most lookups are about the end of the log.
    const newest = this.#runs.at(-1);
    if (newest === undefined || newest.firstIndex <= index) return newest?.term;
    let low = 0;
    let high = this.#runs.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle]?.firstIndex ?? 0) <= index) low = middle + 1;
      else high = middle;
    }
    return this.#runs[low - 1]?.term;
  }

  truncateFrom(from: number): void {
    if (from > this.#lastIndex) return;
    while ((this.#runs.at(-1)?.firstIndex ?? 0) >= from) this.#runs.pop();
    this.#lastIndex = from - 1;
  }

  purgeThrough(through: number): void {
    assert(through <= this.#lastIndex, `purge through ${through} goes beyond ${this.#lastIndex}`);
    while ((this.#runs[1]?.firstIndex ?? Number.POSITIVE_INFINITY) <= through + 1) this.#runs.shift();
    const oldest = this.#runs[0];
    if (through === this.#lastIndex) this.#runs.length = 0;
    else if (oldest !== undefined && oldest.firstIndex <= through) {
      this.#runs[0] = { term: oldest.term, firstIndex: through + 1 };
    }
  }
}
