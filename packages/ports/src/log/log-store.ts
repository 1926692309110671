import type { TermRun } from "@aspenjs/runtime";
import type { NodeId } from "../membership/node-record.ts";
import type { StorageFault, StorageOutcome } from "../storage-fault.ts";
import type { LogEntry, StoredMembership } from "./log-entry.ts";
import type { LogId, LogIndex, Term } from "./log-id.ts";

/** Raft's persistent term and vote. Must be durable, as one record, before any message that depends on it is sent. */
export interface HardState {
  readonly term: Term;
  /** The candidate that this node voted for in `term`. */
  readonly vote: NodeId | undefined;
}

/** The term and vote of a node that has never taken part in an election. */
export const HARD_STATE_ZERO: HardState = { term: 0, vote: undefined };

/** One atomic write: truncates, then appends, and stores the hard state in the same transaction. */
export interface LogWriteBatch {
  readonly hardState?: HardState;
  /** Removes the entries from this index on. Never at or below `purged` or `committed`. */
  readonly truncateFrom?: LogIndex;
  /** The entries to append, possibly none. Their indexes are consecutive, and continue those that remain in the log. */
  readonly entries: readonly LogEntry[];
  /**
   * The commit index, which never decreases. After a restart, entries up to it may be applied without contacting a
   * peer.
   */
  readonly committed?: LogIndex;
  /**
   * A hint that the node is the only member. The store may then sync on the calling thread, because no message waits
   * for that thread.
   * @internal
   */
  readonly isAlone?: boolean;
  /**
   * A hint that the node has other commands to work on, so the store should not block the calling thread to sync.
   * @internal
   */
  readonly isBusy?: boolean;
}

/** What a log store holds besides its entries: term and vote, both ends of the log, and the commit index. */
export interface LogState {
  readonly hardState: HardState;
  /** The last entry that was removed by compaction or replaced by a snapshot; zero when no entry was. */
  readonly purged: LogId;
  /** The last entry; equal to `purged` when the log is empty. */
  readonly last: LogId;
  readonly committed: LogIndex;
}

/** The entries that a log store has read, or why it could not read them. */
export type LogReadOutcome =
  | { readonly kind: "entries"; readonly entries: readonly LogEntry[] }
  /** The requested range starts at or below `purged`, so its first entries have been removed. */
  | { readonly kind: "purged"; readonly purged: LogId }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** Whether all entries of a log are as they were written, and if not, where the damage starts. */
export type LogVerifyOutcome =
  | { readonly kind: "intact"; readonly entryCount: number }
  | { readonly kind: "broken"; readonly index: LogIndex; readonly reason: string }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * The durable log of one node. Writes take effect in the order of the calls. The promise of a write resolves when its
 * batch and all earlier ones would survive a power cut. After the first fault, every later write returns a fault. Reads
 * are synchronous and see every batch whose call has returned, durable or not.
 */
export interface LogStore {
  readonly state: LogState;
  append(batch: LogWriteBatch): Promise<StorageOutcome>;
  /**
   * Returns entries from `from` (included) to `to` (excluded): as many as fit into `bytesMax`, but at least one when
   * the range is not empty. The range must not exceed the last entry.
   */
  read(from: LogIndex, to: LogIndex, bytesMax: number): LogReadOutcome;
  /**
   * How many bytes the entries from `from` (included) to `to` (excluded) take. Purged ones take none. Answers from
   * memory. Without this method, the log is compacted by the number of entries alone.
   */
  byteLength?(from: LogIndex, to: LogIndex): number;
  /**
   * The memberships in the entries after `index`, in their order. Answers from memory. Without this method, a node reads all
   * these entries when it starts.
   */
  membershipsAfter?(index: LogIndex): readonly StoredMembership[];
  /** The terms of all entries after `purged`, ascending; empty when the log is empty. */
  termRuns(): readonly TermRun[];
  /** Durably removes all entries up to `through`. The id of the last entry and the hash chain remain. */
  purge(through: LogId): Promise<StorageOutcome>;
  /** Empties the log and sets `purged` and `last` to `to`, after a snapshot was installed. Keeps the hard state. */
  reset(to: LogId): Promise<StorageOutcome>;
  /** Checks the hash chain over all entries. */
  verify(): Promise<LogVerifyOutcome>;
  close(): Promise<void>;
}
