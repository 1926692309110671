import type { KeyValueEntry, LeaseId } from "@aspenjs/api";
import type { KeyBounds } from "./key-bounds.ts";

/** In which direction a table returns its entries, and whether it may leave out their values. */
export interface EntryOrder {
  readonly reverse: boolean;
  /** Entries come with empty values. */
  readonly keysOnly: boolean;
  /** With `keysOnly`: the caller uses only the keys, so the table may return 0 for the revisions and the version. */
  readonly namesOnly?: boolean;
}

export const NAMES_ASCENDING: EntryOrder = { reverse: false, keysOnly: true, namesOnly: true };

/** What commands need of a backend. Each call sees the changes of all earlier calls. */
export interface KeyValueTable {
  get(key: string): KeyValueEntry | undefined;
  /** For tables that copy values: as `get`, without the copy. The value may change with the next call of any method. */
  peek?(key: string): KeyValueEntry | undefined;
  /** Stores exactly this entry, in place of any other with its key. */
  put(entry: KeyValueEntry): void;
  /** Does nothing when the key does not exist. */
  delete(key: string): void;
  count(bounds: KeyBounds): number;
  /** At most `entriesMax`, read as they are asked for. The iteration must end before the next change. */
  entriesIn(bounds: KeyBounds, order: EntryOrder, entriesMax: number): Iterable<KeyValueEntry>;
  /** Keys that are bound to the lease, in key order. */
  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[];
}
