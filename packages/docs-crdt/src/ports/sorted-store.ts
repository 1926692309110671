/**
 * The storage interface of a document. A store returns rows in the byte order of their keys (DS1 of SPEC.md), and its
 * transactions are atomic, and durable after `flush` (DS2).
 */
import type { AspenError } from "@aspenjs/runtime";

/** A row of a {@link SortedStore}, which orders its rows by the bytes of their keys. */
export interface SortedRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** The rows with keys from `from` up to, but not including, `before`; at most `limit` of them. */
export interface RowRange {
  readonly from: Uint8Array;
  readonly before: Uint8Array;
  readonly limit: number;
  readonly isDescending?: boolean;
}

/**
 * The ordered key-value store that holds a replica. Reads and writes are synchronous, and each sees all changes before
 * it. Any call may throw an `AspenError`: the document then refuses all further use until it is opened again.
 */
export interface SortedStore {
  /** The first damage that a call has found. Rows that are intact can still be read. */
  readonly damage?: AspenError | undefined;
  get(key: Uint8Array): Uint8Array | undefined;
  range(range: RowRange): readonly SortedRow[];
  /** Writes a row, and may be called only within a transaction. The store keeps no reference to the bytes. */
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  /** After a crash, either all changes of a transaction are there or none. */
  transaction<Result>(run: () => Result): Result;
  /** Resolves when everything that was written before the call is durable. */
  flush(): Promise<void>;
  /** Makes the next `flush` wipe the bytes of deleted rows from the files. @internal */
  eraseDeleted?(): void;
  /** Copies all rows, as of one moment, to a new file that such a store can open. Only file stores have this method. */
  copyTo?(path: string): Promise<void>;
  close(): Promise<void>;
}
