import type { AspenError } from "@aspenjs/runtime";
import type { SortedStore } from "./sorted-store.ts";

/** The keys of the rows that have changed, or `"all"` if any row may have. */
export type ChangedRows = readonly Uint8Array[] | "all";

/**
 * Is notified when a store that tabs share changes, so that it can refresh what it has cached. It is never called while
 * the work of `inTurn` runs.
 */
export interface StoreListener {
  /** Is called when another tab has committed changes to these rows. This tab has no uncommitted changes then. */
  onChange(rows: ChangedRows): void;
  /** Is called when this tab's changes to these rows could not be committed, and were rolled back. */
  onUndo(rows: ChangedRows): void;
  onFailure(error: AspenError): void;
}

/** Lets several users, such as the tabs of a browser, change one store under a lock. */
export interface StoreSharing {
  readonly holdsLock: boolean;
  /**
   * Runs the work under the store's lock, on the newest rows. The promise gets the work's result or error once its
   * transactions are durable. If they cannot be committed, they are rolled back, and the work runs again or the call
   * rejects.
   * @param prepare runs before the lock is taken, so that slow loading does not hold up other tabs
   */
  inTurn<Result>(work: () => Result, prepare?: () => Promise<void>): Promise<Result>;
  /**
   * Loads the rows from key `from` to key `to`, and the row before them, into the cache. It never rejects: the later
   * read reports a failure.
   */
  preload(from: Uint8Array, to: Uint8Array): Promise<void>;
  /** Sets the listener for changes and rollbacks. It replaces the previous one. */
  follow(listener: StoreListener): void;
}

/** Returns the interface for locking the store if several tabs share the store, and otherwise `undefined`. */
export function sharingOf(store: SortedStore & { readonly sharing?: StoreSharing }): StoreSharing | undefined {
  return store.sharing;
}
