import type { LogIndex, StorageFault, StorageOutcome } from "@aspenjs/ports";
import type { LogChange } from "./log-change.ts";
import type { LogHeader } from "./log-header.ts";

/** The bytes that a disk holds for one index, or why it has none. */
export type RowRead =
  /** The row exists. The disk must never change the bytes that it has returned. */
  | { readonly kind: "row"; readonly bytes: Uint8Array }
  | { readonly kind: "missing" }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * A backend of the log store: it stores rows. Reads are synchronous, and see the state after the last resolved `commit`. One
 * `commit` runs at a time.
 */
export interface RowDisk {
  readHeader(): RowRead;
  readRow(index: LogIndex): RowRead;
  /** Whether the disk has no row of any entry, not even of one that was purged or truncated. */
  isEmpty(): boolean;
  /**
   * Called once, with the header of the opened log. Rows outside the header's range are obsolete, and are removed
   * later.
   */
  adopt(header: LogHeader): void;
  /**
   * Applies all changes in one atomic transaction, and resolves when it survives a power cut. After a fault no part of
   * it is visible. A call without changes only removes a bounded number of rows that were purged or truncated.
   */
  commit(changes: readonly LogChange[]): Promise<StorageOutcome>;
  /** The disk keeps no view of the rows of a commit that has resolved, so their memory may be used again. @internal */
  readonly copiesRows?: boolean;
  /** Whether rows of purged or truncated entries are still waiting to be removed. */
  readonly hasDeadRows: boolean;
  /** Checks the structure of the file, in a way that cannot end this process. `undefined` when it is sound. */
  inspect(): Promise<StorageFault | undefined>;
  /** Lets the event loop run between two slices of long work. */
  pause(): Promise<void>;
  close(): Promise<void>;
}
