import type { KeyDeadline, KeyValueEntry, LeaseId } from "@aspenjs/kv";
import type { KeyBounds } from "./key-bounds.ts";

/** In which direction a table returns its entries, and whether it may leave out their values. */
export interface EntryOrder {
  readonly reverse: boolean;
  /** Whether the table returns the entries with empty values. */
  readonly keysOnly: boolean;
  /**
   * Set together with `keysOnly` if the caller uses only the keys. The table may then return 0 for revisions and
   * version.
   */
  readonly namesOnly?: boolean;
  /** The table leaves out the entries whose deadlines are not after this log time. Default: it leaves out none. */
  readonly expiredByMs?: number;
}

export const NAMES_ASCENDING: EntryOrder = { reverse: false, keysOnly: true, namesOnly: true };

/** What commands need of a backend. Each call sees the changes of all earlier calls, and `get` returns expired keys too. */
export interface KeyValueTable {
  get(key: string): KeyValueEntry | undefined;
  /**
   * Like `get`, but without copying the value, which the next call of any method may overwrite. Only a table that
   * copies values has this method.
   */
  peek?(key: string): KeyValueEntry | undefined;
  /** Stores exactly this entry, with its `expiry`, in place of any other with its key. */
  put(entry: KeyValueEntry): void;
  /** Does nothing when the key does not exist. */
  delete(key: string): void;
  /** Counts the keys within the bounds, without those whose deadlines are not after `expiredByMs`. */
  count(bounds: KeyBounds, expiredByMs?: number): number;
  /**
   * Yields at most `entriesMax` entries within the bounds, lazily. The iteration must end before the table is changed.
   */
  entriesIn(bounds: KeyBounds, order: EntryOrder, entriesMax: number): Iterable<KeyValueEntry>;
  /** The keys with the earliest deadlines, up to the log time `byMs` and in that order. */
  firstDeadlines(countMax: number, byMs: number): readonly KeyDeadline[];
  /** Keys that are bound to the lease, in key order. */
  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[];
}
