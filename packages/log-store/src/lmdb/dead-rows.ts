import type { LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { IndexRange } from "../rows/log-change.ts";

/**
 * Tracks "dead" rows: entries that were purged or truncated, but are still in the LMDB file. Each transaction removes a
 * bounded number, so that a large purge is not a large transaction. After a crash the next start finds the rest.
 */
export class DeadRows {
  #ranges: IndexRange[] = [];

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  add(range: IndexRange): void {
    if (range.first <= range.last) this.#ranges.push(range);
  }

  /**
   * Takes up to `countMax` indexes of rows to remove. Indexes in `live` are skipped, because they were written again.
   */
  take(countMax: number, live: IndexRange): readonly LogIndex[] {
    assert(countMax > 0, "a sweep removes at least one row");
    const taken: LogIndex[] = [];
    const waiting = this.#ranges.flatMap((range) => without(range, live));
    const rest: IndexRange[] = [];
    for (const range of waiting) {
      const last = Math.min(range.last, range.first + countMax - taken.length - 1);
      for (let index = range.first; index <= last; index += 1) taken.push(index);
      if (last < range.last) rest.push({ first: last + 1, last: range.last });
    }
    this.#ranges = rest;
    return taken;
  }
}

function without(range: IndexRange, live: IndexRange): readonly IndexRange[] {
  if (live.first > live.last || range.last < live.first || live.last < range.first) return [range];
  const below = { first: range.first, last: live.first - 1 };
  const above = { first: live.last + 1, last: range.last };
  return [below, above].filter(({ first, last }) => first <= last);
}
