import type { StoredMembership } from "../log/log-entry.ts";
import type { LogId } from "../log/log-id.ts";
import type { StorageFault, StorageOutcome } from "../storage-fault.ts";
import type { ValueBlob } from "./value-blob.ts";

/** The log position of a snapshot, and the length and digest of its bytes. */
export interface SnapshotMeta {
  /** The last log entry whose effect is in the snapshot. */
  readonly lastIncluded: LogId;
  /** The membership in force at `lastIncluded`. */
  readonly membership: StoredMembership;
  readonly byteLength: number;
  /** BLAKE3 of all bytes. */
  readonly digest: Uint8Array;
}

/** A chunk of a snapshot, or the fault that prevented reading it. */
export type SnapshotReadOutcome =
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** What a backup needs to know of a snapshot before it reads the entries. */
export interface SnapshotContents {
  readonly lastApplied: LogId;
  readonly revision: number;
  readonly logTimeMs: number;
  readonly entryCount: number;
  /** The number of entries that clients can see. The other entries have system keys, which belong to the cluster. */
  readonly keyCount: number;
  /** The total size of all keys and values. */
  readonly entryBytes: number;
  /**
   * Whether the state has write level 7. A key's own time to live is then in its entry, and expired keys are left out.
   * Below that level it is among the leases.
   */
  readonly hasDeadlines: boolean;
  readonly leaseCount: number;
  /** The leases in the order of their ids, encoded as parts of a backup (see SPEC.md of `@aspenjs/protocol`). */
  readonly leaseParts: readonly Uint8Array[];
  /** The blobs that entries refer to, without duplicates. */
  readonly blobs: readonly ValueBlob[];
}

/** Reads the entries of a snapshot. Must be closed. Rejects with `AspenError` if the disk fails or the content is damaged. */
export interface SnapshotReader {
  readonly contents: SnapshotContents;
  /**
   * Returns the next entries after `key`, encoded as one part of a backup (see SPEC.md of `@aspenjs/protocol`), or
   * `undefined` if there are none.
   */
  entriesAfter(key: string): Promise<
    | {
        readonly part: Uint8Array;
        readonly lastKey: string;
        /** Frees `part`. @internal */
        release?(): void;
      }
    | undefined
  >;
  close(): Promise<void>;
}

/** An open snapshot. Stays readable until it is closed, even when a newer one is taken. */
export interface SnapshotSource {
  readonly meta: SnapshotMeta;
  /** Reads `length` bytes from `offset`; fewer only at the end. */
  read(offset: number, length: number): Promise<SnapshotReadOutcome>;
  /**
   * Opens the snapshot's entries for a backup. It is present only if the backend supports backups.
   * @throws AspenError `unavailable` if a newer snapshot has replaced this one
   */
  openReader?(): Promise<SnapshotReader>;
  close(): Promise<void>;
}

/** Whether a received snapshot has replaced the state. */
export type SnapshotInstallOutcome =
  | { readonly kind: "installed" }
  /** The bytes do not match the metadata. They were deleted, and the state is unchanged. */
  | { readonly kind: "rejected"; readonly reason: string }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** Receives a snapshot. Received bytes survive `close` and a restart; receiving the same metadata again resumes. */
export interface SnapshotSink {
  readonly meta: SnapshotMeta;
  /** The number of bytes received so far. The sender continues at this offset. */
  readonly receivedBytes: number;
  write(bytes: Uint8Array): Promise<StorageOutcome>;
  /** Verifies all bytes, then replaces the state atomically. Must not run during an `apply`. */
  install(): Promise<SnapshotInstallOutcome>;
  close(): Promise<void>;
}
