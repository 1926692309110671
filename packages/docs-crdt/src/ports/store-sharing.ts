import type { AspenError } from "@aspenjs/api";
import type { SortedStore } from "./sorted-store.ts";

/** The keys of the rows that have changed, or `"all"` if any row may have. */
export type ChangedRows = readonly Uint8Array[] | "all";

/** Keeps what it has read from a shared store up to date. No call comes during a turn. */
export interface StoreFollower {
  /** Another user of the store has committed these changes. The store has no others that are not durable. */
  onChange(rows: ChangedRows): void;
  /** The changes of a turn were not committed, and the rows are as before. */
  onUndo(rows: ChangedRows): void;
  onFailure(error: AspenError): void;
}

/** Lets several users, such as the tabs of a browser, change one store in turns. */
export interface StoreSharing {
  readonly isInTurn: boolean;
  /**
   * Runs the work on the newest rows, and settles as it did once its transactions are durable. If they cannot be committed,
   * they are undone, and the work runs again or the call rejects.
   * @param prepare runs before the turn, while others can still take theirs
   */
  inTurn<Result>(work: () => Result, prepare?: () => Promise<void>): Promise<Result>;
  /** Loads the rows from one key to another and the one before them. A failure is left for their read to report. */
  preload(from: Uint8Array, to: Uint8Array): Promise<void>;
  /** Replaces the previous follower. */
  follow(follower: StoreFollower): void;
}

/** `undefined` for a store with one user. */
export function sharingOf(store: SortedStore & { readonly sharing?: StoreSharing }): StoreSharing | undefined {
  return store.sharing;
}
