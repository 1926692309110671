/**
 * A failed disk operation. The node that sees it reports it and stops. It never retries a failed sync, and never
 * continues with data whose checksum is wrong.
 */
export interface StorageFault {
  /** `in_use`: another process, or another store of this process, has the files open. The files are intact. */
  readonly code: "disk_full" | "io_failed" | "corrupt" | "in_use" | "closed";
  readonly message: string;
  readonly cause?: unknown;
}

/** The result of an operation on storage. A fault of the disk is returned, not thrown. */
export type StorageOutcome = { readonly kind: "done" } | { readonly kind: "fault"; readonly fault: StorageFault };

/** The outcome that a backend returns for a write that succeeded. */
export const STORAGE_DONE: StorageOutcome = { kind: "done" };
