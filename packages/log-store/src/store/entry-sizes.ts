import type { LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

/** The encoded sizes of all entries in the log, so that the size of any range is known without reading it. */
export class EntrySizes {
  /** The running total of the sizes at each entry. The totals are not rebased when old entries are dropped. */
  #sums: number[] = [];
  #firstIndex: LogIndex;
  /** The running total just before the first entry that is still in the log. */
  #origin = 0;

  constructor(firstIndex: LogIndex) {
    this.#firstIndex = firstIndex;
  }

  push(byteLength: number): void {
    this.#sums.push((this.#sums.at(-1) ?? this.#origin) + byteLength);
  }

  truncateFrom(from: LogIndex): void {
    assert(from >= this.#firstIndex, "only live entries are truncated");
    this.#sums.length = Math.min(this.#sums.length, from - this.#firstIndex);
  }

  dropThrough(through: LogIndex): void {
    this.#origin = this.#sumAt(through);
    this.#sums.splice(0, through + 1 - this.#firstIndex);
    this.#firstIndex = through + 1;
  }

  clear(nextIndex: LogIndex): void {
    this.#sums = [];
    this.#origin = 0;
    this.#firstIndex = nextIndex;
  }

  /** The total size of the log's entries from index `from` (included) to `to` (excluded). */
  between(from: LogIndex, to: LogIndex): number {
    return Math.max(0, this.#sumAt(to - 1) - this.#sumAt(from - 1));
  }

  #sumAt(index: LogIndex): number {
    if (index < this.#firstIndex) return this.#origin;
    const sum = this.#sums[index - this.#firstIndex];
    assert(sum !== undefined, "the size of an entry in the log is known");
    return sum;
  }
}
