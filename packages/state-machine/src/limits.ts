import { limits } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { COMMAND_RESULT_BYTES_MAX, LOG_COMMAND_BYTES_MAX } from "@aspenjs/protocol/internal";

const HISTORY_PREVIOUS_BYTES_MAX = 1_048_576;
/** A transaction changes the most keys: those that it names, and those in its ranges. */
const CHANGES_MAX = Math.max(limits.transactionItemsMax, limits.batchItemsMax) + limits.changedKeysMax;
/** Heads and numbers of one change and of its two entries, without keys and values. */
const CHANGE_OVERHEAD_BYTES_MAX = 128;
/**
 * The list head, the kind and two entries of 13 cells: a list head, key and value, which weigh four each, and four
 * numbers.
 */
const CHANGE_CELLS = 2 + 2 * 13;

/**
 * The bounds of the state machine. Those of sessions and of the history decide what a log entry does. All replicas must
 * have the same ones, so they are constants of the release and not options.
 */
export const stateMachineLimits = {
  sessionsMax: 10_000,
  /** In log time since the last command of the session. */
  sessionIdleMsMax: 3_600_000,
  /** How far a sequence number may be ahead of the acknowledged one. */
  sessionWindowMax: protocolLimits.sessionWindowMax,
  /** Unacknowledged results of one session. Beyond it the client must acknowledge some before it may write. */
  sessionResultBytesMax: 4 * 1_048_576,
  /** Unacknowledged results of all sessions. Beyond it the least recently used session ends. */
  sessionTableBytesMax: 256 * 1_048_576,
  sessionRowBytesMax: 16 * 1_048_576,
  /** Results may have many tiny entries, so a session may have as many cells as its bytes can hold. */
  sessionRowCellsMax: 4 * 16 * 1_048_576,
  /** Revisions that the history keeps, for all keys together. */
  historyRevisionsMax: 65_536,
  /** The size of their changes. */
  historyBytesMax: 32 * 1_048_576,
  /** Their age in log time, which counts downtime. */
  historyAgeMsMax: 3_600_000,
  /** Previous entries of one revision, keys and values. Beyond it none of them is kept. */
  historyPreviousBytesMax: HISTORY_PREVIOUS_BYTES_MAX,
  /** Keys that one revision can change, and the row of its changes. */
  changesMax: CHANGES_MAX,
  changeRowBytesMax: 24 * 1_048_576,
  changeRowCellsMax: CHANGES_MAX * CHANGE_CELLS + 1,
  /** Revisions, and about how many bytes, that share a row of the state file. */
  chunkRevisionsMax: 1_024,
  chunkBytesMax: 262_144,
  /** Memory that a short value in the table of keys may retain. Values share slabs of this size. */
  valueSlabBytes: 4_096,
  membershipRowBytesMax: 4 * 1_048_576,
  membershipNodesMax: 1_024,
  snapshotMetaBytesMax: 4 * 1_048_576 + 1_024,
  /** One `SnapshotSource.read`. */
  snapshotReadBytesMax: 16 * 1_048_576,
  /** Free disk space that taking a snapshot leaves for the log. */
  snapshotReserveBytes: 16 * 1_048_576,
  /** A flush of the state starts after this many entries, bytes of log, bytes in memory, or milliseconds. */
  flushAfterEntries: 400_000,
  flushAfterLogBytes: 256 * 1_048_576,
  flushAfterBytes: 32 * 1_048_576,
  flushAfterMs: 10_000,
  /** With a large cache, the memtable may take this share of it instead, up to the bound below. */
  flushCacheShare: 1 / 8,
  flushAfterBytesMax: 192 * 1_048_576,
  /** A flush that writes this much of the file again is postponed, until at most this many entries come in `flushAfterMs`. */
  expensiveFlushBytesMin: 128 * 1_048_576,
  quietEntriesMax: 1_000,
  /** With more changed keys, closing leaves them to the log. Supervisors kill a process that takes 10 s to stop. */
  flushedAtCloseKeysMax: 100_000,
  /** A checksum or the copy for a backup is cancelled when it has made the WAL this much longer than twice the state. */
  pinnedWalBytesMax: 1_073_741_824,
  /** Entries in memory take at most this part of what the process may use, or the least bound. */
  cacheMemoryShare: 1 / 8,
  cacheBytesMin: 16 * 1_048_576,
  /** Length of the WAL after which a checkpoint starts. */
  checkpointAfterBytes: 32 * 1_048_576,
  /** A state file with at least this many free bytes, and more free than used, is rewritten when it is opened. */
  freeBytesMin: 64 * 1_048_576,
  /** Used bytes up to which that happens at a start, which waits for it. */
  compactedAtStartBytesMax: 1_073_741_824,
  sqlProcessesDefault: 4,
  sqlProcessesMax: 10,
  /** Queries that wait for a process. Beyond it a query fails with `resource_exhausted`. */
  sqlQueriesWaitingMax: 64,
  /** Resident memory of a query process, Node.js included. Beyond it the process is killed. */
  sqlProcessBytesMax: 384 * 1_048_576,
  /** How long after the deadline of its query a process kills itself, if its parent has not done so. */
  sqlProcessGraceMs: 1_000,
  /** How long opening waits for an earlier machine that still has the directory locked. */
  lockPatienceMs: 2_000,
  /** Checkpoints in a row that queries may keep from finishing before they must wait for one. */
  checkpointsHeldUpMax: 2,
  // These have no effect. Earlier releases exported them.
  savedBytesMax: 64 * 1_048_576,
  savedAtOnceKeysMax: 65_536,
  savedAgainBytesMax: 128 * 1_048_576,
  mergeAfterKeyChanges: 32_768,
  mergeKeyChangesAfterBytes: 48 * 1_048_576,
  mergeAfterBytes: 32 * 1_048_576,
  mergeUpdatesMax: 20_000,
  mergeBelowShare: 1 / 32,
  mergeAtCloseMsMax: 5_000,
  mergeAtCloseKeysMax: 500_000,
  savedAtCloseBytesMax: 2 * 2 ** 30,
  mergeCacheShare: 3 / 4,
  sqlLingerMs: 60_000,
} as const;

/** The bounds of the session table. */
export interface SessionLimits {
  readonly sessionsMax: number;
  readonly sessionIdleMsMax: number;
  readonly sessionWindowMax: number;
  readonly sessionResultBytesMax: number;
  readonly sessionTableBytesMax: number;
}

/** How many changes the history keeps for watches, and for how long. */
export interface HistoryLimits {
  readonly historyRevisionsMax: number;
  readonly historyBytesMax: number;
  readonly historyAgeMsMax: number;
  readonly historyPreviousBytesMax: number;
}

/** The bounds that must be the same on all replicas. */
export type StateLimits = SessionLimits & HistoryLimits;

const SESSION_RESULT_HEAD_BYTES_MAX = 32;

assert(
  stateMachineLimits.sessionResultBytesMax +
    COMMAND_RESULT_BYTES_MAX +
    stateMachineLimits.sessionWindowMax * SESSION_RESULT_HEAD_BYTES_MAX <
    stateMachineLimits.sessionRowBytesMax,
  "a full session and one more largest result fit a row",
);
assert(
  stateMachineLimits.sessionRowBytesMax < stateMachineLimits.sessionTableBytesMax,
  "one session alone does not exceed the table",
);
assert(
  stateMachineLimits.membershipNodesMax * (limits.nodeAddressesMax + 1) * 64 < stateMachineLimits.membershipRowBytesMax,
  "a large membership with addresses of usual length fits a row",
);
assert(
  LOG_COMMAND_BYTES_MAX +
    limits.changedKeysMax * limits.keyBytesMax +
    HISTORY_PREVIOUS_BYTES_MAX +
    CHANGES_MAX * CHANGE_OVERHEAD_BYTES_MAX <
    stateMachineLimits.changeRowBytesMax,
  "the changes of one command fit a row: the keys that it names, those in its ranges, and previous entries",
);
assert(
  stateMachineLimits.changeRowBytesMax < stateMachineLimits.historyBytesMax,
  "one revision alone does not exceed the history",
);
