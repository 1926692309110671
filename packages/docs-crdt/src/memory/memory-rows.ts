import { firstWhere } from "@aspenjs/runtime/internal";
import type { RowRange, SortedRow, SortedStore } from "../ports/sorted-store.ts";
import { nameOfBytes } from "../rows/byte-order.ts";

/** A block that grows beyond this many rows is split in two. */
const BLOCK_ROWS_MAX = 512;

interface NamedRow extends SortedRow {
  /** The key as text, which is faster to compare. */
  readonly name: string;
}

interface Place {
  readonly block: number;
  readonly offset: number;
}

/**
 * A `SortedStore` in memory, whose calls cannot fail. Rows are kept in small sorted blocks, so that an insertion shifts
 * the rows of only one block. It returns its own bytes, and checks no arguments; `MemoryStore` is the public class.
 */
export class MemoryRows implements SortedStore {
  readonly #blocks: NamedRow[][] = [[]];

  get(key: Uint8Array): Uint8Array | undefined {
    const name = nameOfBytes(key);
    const row = this.#rowAt(this.#placeOf(name));
    return row?.name === name ? row.value : undefined;
  }

  range({ from, before, limit, isDescending = false }: RowRange): readonly SortedRow[] {
    const rows: SortedRow[] = [];
    const lower = nameOfBytes(from);
    const upper = nameOfBytes(before);
    let place: Place | undefined = this.#placeOf(isDescending ? upper : lower);
    if (isDescending) place = this.#before(place);
    while (place !== undefined && rows.length < limit) {
      const row = this.#rowAt(place);
      if (row === undefined || row.name >= upper || row.name < lower) break;
      rows.push(row);
      place = isDescending ? this.#before(place) : this.#behind(place);
    }
    return rows;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    const row = { name: nameOfBytes(key), key: Uint8Array.from(key), value: Uint8Array.from(value) };
    const place = this.#placeOf(row.name);
    const rows = this.#rowsOf(place.block);
    const isNew = rows[place.offset]?.name !== row.name;
    rows.splice(place.offset, isNew ? 0 : 1, row);
    if (rows.length > BLOCK_ROWS_MAX) this.#blocks.splice(place.block + 1, 0, rows.splice(BLOCK_ROWS_MAX / 2));
  }

  delete(key: Uint8Array): void {
    const name = nameOfBytes(key);
    const { block, offset } = this.#placeOf(name);
    const rows = this.#rowsOf(block);
    if (rows[offset]?.name !== name) return;
    rows.splice(offset, 1);
    if (rows.length === 0 && this.#blocks.length > 1) this.#blocks.splice(block, 1);
  }

  transaction<Result>(run: () => Result): Result {
    return run();
  }

  flush(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /**
   * Finds where the row is or would be inserted: in the first block whose last key is at least `name`, or else at the
   * end of the last block.
   */
  #placeOf(name: string): Place {
    const found = firstWhere(this.#blocks, (rows) => (rows.at(-1)?.name ?? "") >= name);
    const block = Math.min(found, this.#blocks.length - 1);
    return { block, offset: firstWhere(this.#rowsOf(block), (row) => row.name >= name) };
  }

  #behind({ block, offset }: Place): Place {
    return offset + 1 < this.#rowsOf(block).length ? { block, offset: offset + 1 } : { block: block + 1, offset: 0 };
  }

  #before({ block, offset }: Place): Place | undefined {
    if (offset > 0) return { block, offset: offset - 1 };
    return block === 0 ? undefined : { block: block - 1, offset: this.#rowsOf(block - 1).length - 1 };
  }

  #rowAt({ block, offset }: Place): NamedRow | undefined {
    return this.#blocks[block]?.[offset];
  }

  #rowsOf(block: number): NamedRow[] {
    return this.#blocks[block] ?? [];
  }
}
