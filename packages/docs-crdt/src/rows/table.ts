/** Divides the rows of a store into tables. The keys of each table begin with a byte of its own, its tag. */
import { joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import type { IdRange } from "../entries/entry-id.ts";
import type { SortedRow, SortedStore } from "../ports/sorted-store.ts";
import type { ChangedRows } from "../ports/store-sharing.ts";
import { compareBytes, NO_BYTES } from "./byte-order.ts";

const PAGE_ROWS = 256;
export const NUMBER_BYTES = 8;

export class Table {
  readonly #store: SortedStore;
  readonly #tag: Uint8Array;

  constructor(store: SortedStore, name: string) {
    this.#store = store;
    this.#tag = textToBytes(name);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#store.get(this.#tagged(key));
  }

  put(key: Uint8Array, value: Uint8Array = NO_BYTES): void {
    this.#store.put(this.#tagged(key), value);
  }

  delete(key: Uint8Array): void {
    this.#store.delete(this.#tagged(key));
  }

  /**
   * Yields the rows of a range, by default of the whole table. It reads in pages, so the caller may delete rows while
   * it iterates.
   */
  *rows(range?: IdRange, isDescending = false): Generator<SortedRow> {
    let from = this.#tagged(range?.from ?? NO_BYTES);
    // The whole table ends at the next tag. `LAST` would not do, because an author or a hash can begin with 0xff.
    let before = range === undefined ? this.#tag.map((byte) => byte + 1) : this.#tagged(range.before);
    while (compareBytes(from, before) < 0) {
      const page = this.#store.range({ from, before, isDescending, limit: PAGE_ROWS });
      for (const { key, value } of page) yield { key: key.subarray(1), value };
      const last = page.at(-1)?.key;
      if (last === undefined || page.length < PAGE_ROWS) return;
      if (isDescending) before = last;
      else from = joinBytes([last, Uint8Array.of(0)]);
    }
  }

  /** Returns the changed keys that belong to this table, without the table's tag. */
  among(changed: ChangedRows): ChangedRows {
    return changed === "all" ? changed : changed.filter(([tag]) => tag === this.#tag[0]).map((key) => key.subarray(1));
  }

  isAmong(changed: ChangedRows): boolean {
    return changed === "all" || changed.some((key) => key[0] === this.#tag[0]);
  }

  #tagged(key: Uint8Array): Uint8Array {
    return joinBytes([this.#tag, key]);
  }
}

/** Encodes numbers as big-endian doubles, whose byte order is their numeric order if they are not negative. */
export function numberBytes(...numbers: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(numbers.length * NUMBER_BYTES));
  numbers.forEach((number, index) => view.setFloat64(index * NUMBER_BYTES, number));
  return new Uint8Array(view.buffer);
}

export function numberAt(bytes: Uint8Array, offset: number): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getFloat64(offset);
}
