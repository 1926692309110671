import { MemoryRows } from "../../memory/memory-rows.ts";
import { NO_BYTES } from "../../rows/byte-order.ts";
import type { RowChange } from "./block.ts";

const PAGE_ROWS = 64;

/** The changes that are not in a segment yet, in memory and sorted by key. */
export class Memtable {
  /** Each value is stored with one extra byte at its end, so that an empty stored value can mark a deletion. */
  readonly #rows = new MemoryRows();

  apply({ key, value }: RowChange): void {
    this.#rows.put(key, value === undefined ? NO_BYTES : extended(value));
  }

  get(key: Uint8Array): RowChange | undefined {
    const value = this.#rows.get(key);
    return value === undefined ? undefined : changeOf(key, value);
  }

  *rows(from: Uint8Array, before: Uint8Array, isDescending: boolean): Generator<RowChange, void> {
    for (let range = { from, before }; ;) {
      const page = this.#rows.range({ ...range, isDescending, limit: PAGE_ROWS });
      for (const { key, value } of page) yield changeOf(key, value);
      const last = page[PAGE_ROWS - 1]?.key;
      if (last === undefined) return;
      range = isDescending ? { from, before: last } : { from: extended(last), before };
    }
  }
}

function changeOf(key: Uint8Array, value: Uint8Array): RowChange {
  return { key, value: value.byteLength === 0 ? undefined : value.subarray(0, -1) };
}

function extended(bytes: Uint8Array): Uint8Array {
  const longer = new Uint8Array(bytes.byteLength + 1);
  longer.set(bytes);
  return longer;
}
