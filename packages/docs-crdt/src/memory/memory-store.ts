import { A_FUNCTION } from "@aspenjs/runtime/internal";
import type { RowRange, SortedRow, SortedStore } from "../ports/sorted-store.ts";
import { A_ROW_RANGE, SOME_BYTES } from "../rows/row-arguments.ts";
import { MemoryRows } from "./memory-rows.ts";

/** A `SortedStore` in memory. It returns copies of its rows, and only a wrong argument makes a call fail. */
export class MemoryStore implements SortedStore {
  readonly #rows = new MemoryRows();

  get(key: Uint8Array): Uint8Array | undefined {
    SOME_BYTES(key, "key");
    return this.#rows.get(key)?.slice();
  }

  range(range: RowRange): readonly SortedRow[] {
    A_ROW_RANGE(range, "range");
    return this.#rows.range(range).map(({ key, value }) => ({ key: key.slice(), value: value.slice() }));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    SOME_BYTES(key, "key");
    SOME_BYTES(value, "value");
    this.#rows.put(key, value);
  }

  delete(key: Uint8Array): void {
    SOME_BYTES(key, "key");
    this.#rows.delete(key);
  }

  transaction<Result>(run: () => Result): Result {
    A_FUNCTION(run, "run");
    return run();
  }

  flush(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
