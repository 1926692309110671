import type { FlushOutcome, SnapshotReader, StateMachine } from "@aspenjs/ports";
import type { KeyDeadline, KeyValueEntry, Revision } from "../entries/key-value-entry.ts";
import type { LeaseId } from "../leases/lease.ts";
import type { ScanPage, ScanQuery } from "../reads/read.ts";
import type { RevisionChanges } from "../watches/watch.ts";
import type { WriteResult } from "../writes/write-command.ts";
import type { WriteRefusal } from "../writes/write-refusal.ts";
import type { SqlReader } from "./sql-reader.ts";

/** The result of a command in the log. Part of the replicated state, so it is the same on every replica. */
export type CommandResult =
  | { readonly kind: "written"; readonly result: WriteResult }
  | { readonly kind: "sessionOpened"; readonly sessionId: number }
  | { readonly kind: "sessionClosed" }
  /** The session was never opened, was closed, or was idle for too long. Earlier attempts may have taken effect. */
  | { readonly kind: "sessionExpired" }
  /** The sequence number belongs to another command, was already acknowledged, or is too far ahead. */
  | { readonly kind: "sequenceRefused"; readonly reason: "reused" | "acknowledged" | "tooFarAhead" }
  /** The state did not allow the command; it had no effect. */
  | { readonly kind: "refused"; readonly reason: WriteRefusal }
  /** The leases that were renewed or ended. The command's other leases do not exist or are not due. */
  | { readonly kind: "leasesTouched"; readonly revision: Revision; readonly leaseIds: readonly LeaseId[] }
  /**
   * The log entry held several writes, and these are their results in order. A client gets only the result of its own
   * write.
   */
  | { readonly kind: "batch"; readonly results: readonly CommandResult[] };

/** The number of keys that are bound to a lease, and the first of them in key order. */
export interface LeaseKeys {
  readonly keyCount: number;
  readonly keys: readonly string[];
}

/** A lease in the replicated state. */
export interface StoredLease {
  readonly leaseId: LeaseId;
  readonly ttlMs: number;
  /** The lease is due from this log time on. It ends when the leader has proposed its end and the entry is applied. */
  readonly deadlineMs: number;
}

/** What one revision has changed, including what watches do not hear. */
export interface RecordedRevision extends RevisionChanges {
  /** The keys that have only got a later deadline, in key order. Absent if there are none. */
  readonly touches?: readonly KeyDeadline[];
}

/** The changes from one revision on, as far as they are still kept. */
export type ChangePage =
  /** Whole revisions, the oldest first. Empty when there is no such revision yet. */
  | { readonly kind: "changes"; readonly revisions: readonly RecordedRevision[] }
  /** The requested revision is no longer kept. The history starts at `firstRevision`. */
  | { readonly kind: "compacted"; readonly firstRevision: Revision };

/** The replicated key-value state, with local reads. */
export interface KeyValueStateMachine extends StateMachine<CommandResult> {
  readonly revision: Revision;
  /** The log time in milliseconds: the largest timestamp applied so far. */
  readonly logTimeMs: number;
  /** The first revision whose changes are still kept. The next revision when none is kept. */
  readonly firstRevision: Revision;
  /**
   * Whether `apply` accepts log entries that hold several writes, as `decodeEntries` and `ReplicaState` of
   * `@aspenjs/state-machine` do. A node requires it.
   */
  readonly appliesBatches: boolean;
  /** Like `scan`, it skips a key that has expired by `logTimeMs`, from write level 7 on. */
  get(key: string): KeyValueEntry | undefined;
  scan(query: ScanQuery): ScanPage;
  /** The first system entries from the key `lower` up to, but not including, `upper`. */
  scanSystem(bounds: { readonly lower: string; readonly upper: string }, limit: number): ScanPage;
  /**
   * The keys with the earliest deadlines, up to the log time `byMs` and in that order. Expired keys are among them until they
   * are deleted. A node requires this method.
   */
  firstDeadlines(countMax: number, byMs: number): readonly KeyDeadline[];
  /** Below write level 7, a key's own time to live has a lease too. This method finds it, but the two lists do not. */
  lease(leaseId: LeaseId): StoredLease | undefined;
  /**
   * Like `lease`, but it also says whether the lease ends with its only key. Without this method, files of changes record
   * the time to live of a key as a granted lease.
   * @internal
   */
  savedLease?(leaseId: LeaseId): (StoredLease & { readonly isOwnedByKey: boolean }) | undefined;
  /** Leases with ids above `after`, in the order of their ids. */
  leases(after: LeaseId, limit: number): readonly StoredLease[];
  /** Leases whose deadline is at or before this log time, in the order of their ids. */
  leasesDueBy(logTimeMs: number, limit: number): readonly LeaseId[];
  leaseKeys(leaseId: LeaseId, limit: number): LeaseKeys;
  /**
   * Changes from this revision on: about `bytesMax` bytes at most, but at least one revision. `compacted` below
   * `firstRevision`; empty when the store has not reached `revision`.
   */
  changesFrom(revision: Revision, bytesMax: number): ChangePage;
  /** The disk space of the state. It is `undefined` while the state is being replaced, and for a state in memory. */
  readonly space?:
    | {
        /** The size of the state file's pages that are in use. `reusableBytes` is that of its free pages. */
        readonly usedBytes: number;
        readonly reusableBytes: number;
        /** An estimate of what is applied and not yet in the state file. */
        readonly pendingBytes: number;
        /** The part of the used and pending bytes that is the history of changes. */
        readonly historyBytes?: number;
        /** The pages of the file that the next flush writes again. They are in the WAL until the next checkpoint. */
        readonly walBytes?: number;
      }
    | undefined;
  /** Flushes like `flush`, and also frees the disk space of the WAL and of a snapshot that is older than the state. */
  reclaimSpace?(): Promise<FlushOutcome>;
  /**
   * Reads the state for a backup, without taking a snapshot. The reader has all that was applied before the call, as of one
   * log entry, and may outlive the machine. Without this method, a backup reads a snapshot.
   * @throws AspenError `corrupt`, `disk_full`, `unavailable`
   */
  openReader?(): Promise<SnapshotReader>;
  /** Runs SQL queries on the state. It is present only if the backend supports SQL. */
  readonly sql?: SqlReader | undefined;
  /**
   * BLAKE3 of the replicated state in canonical form, in lower-case hex. Replicas have equal checksums at equal
   * indexes. A machine with `markDamaged` describes the state at the moment of the call, even while more is applied.
   */
  checksum(): Promise<string>;
  /**
   * Declares the whole state wrong, for example because it differs from that of the other replicas. Until a snapshot is
   * installed, the machine applies nothing, gives no snapshot, and fails all reads but those of system keys as `corrupt`.
   */
  markDamaged?(message: string): void;
}
