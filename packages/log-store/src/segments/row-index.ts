import type { LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

const CAPACITY_MIN = 1_024;

export interface RowLocation {
  /** The row's offset in the log's stream of bytes, which runs through all segment files. */
  readonly position: number;
  readonly byteLength: number;
}

/**
 * Maps the index of each entry in the log to the location of its row in the files. It takes 12 bytes an entry.
 *
 * Invariant:
 *   LS2  Positions ascend with indexes, because a row is only replaced together with all rows after it.
 */
export class RowIndex {
  #positions = new Float64Array(CAPACITY_MIN);
  #lengths = new Uint32Array(CAPACITY_MIN);
  /** Offset of the first row in the arrays. */
  #head = 0;
  #count = 0;
  #firstIndex: LogIndex = 1;

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** The position of the first row. */
  get firstPosition(): number | undefined {
    return this.#count === 0 ? undefined : this.#positions[this.#head];
  }

  at(index: LogIndex): RowLocation | undefined {
    const offset = index - this.#firstIndex;
    if (offset < 0 || offset >= this.#count) return undefined;
    const position = this.#positions[this.#head + offset] ?? 0;
    return { position, byteLength: this.#lengths[this.#head + offset] ?? 0 };
  }

  /**
   * Records the location of a row, and forgets all rows after it. If its index leaves a gap, the earlier rows are
   * forgotten too, because a log has no gaps.
   */
  put(index: LogIndex, position: number, byteLength: number): void {
    if (index < this.#firstIndex || index > this.#firstIndex + this.#count) {
      this.#count = 0;
      this.#firstIndex = index;
    }
    this.#count = index - this.#firstIndex;
    if (this.#head + this.#count === this.#positions.length) this.#makeRoom();
    const offset = this.#head + this.#count;
    this.#positions[offset] = position;
    this.#lengths[offset] = byteLength;
    this.#count += 1;
  }

  /** Forgets all rows but those after index `purged` and up to index `last`. */
  keep(purged: LogIndex, last: LogIndex): void {
    this.#count = Math.max(0, Math.min(this.#count, last + 1 - this.#firstIndex));
    const dropped = Math.max(0, Math.min(this.#count, purged + 1 - this.#firstIndex));
    this.#head += dropped;
    this.#count -= dropped;
    this.#firstIndex += dropped;
    if (this.#count === 0) this.#head = 0;
  }

  /**
   * Makes room at the end of the arrays. It reuses the places of dropped rows if they are at least half, and otherwise
   * doubles the arrays.
   */
  #makeRoom(): void {
    const capacity = this.#head >= this.#count ? this.#positions.length : this.#positions.length * 2;
    const positions = new Float64Array(capacity);
    const lengths = new Uint32Array(capacity);
    positions.set(this.#positions.subarray(this.#head, this.#head + this.#count));
    lengths.set(this.#lengths.subarray(this.#head, this.#head + this.#count));
    assert(this.#count < capacity, "there is room for one more row");
    this.#positions = positions;
    this.#lengths = lengths;
    this.#head = 0;
  }
}
