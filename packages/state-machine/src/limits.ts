import { limits } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { COMMAND_RESULT_BYTES_MAX, LOG_COMMAND_BYTES_MAX } from "@aspenjs/protocol/internal";

const HISTORY_PREVIOUS_BYTES_MAX = 1_048_576;
/** The most keys that one command can change. A transaction changes the keys that it names, and those in its ranges. */
const CHANGES_MAX = Math.max(limits.transactionItemsMax, limits.batchItemsMax) + limits.changedKeysMax;
/** The maximum encoded size of one change with its new and previous entry, not counting their keys and values. */
const CHANGE_OVERHEAD_BYTES_MAX = 128;
/**
 * What one change counts towards the decoder's limit on cells: its list head, its kind, and two entries of 15 cells. An
 * entry has a list head, six numbers, and a key and a value that count four cells each.
 */
const CHANGE_CELLS = 2 + 2 * 15;

/**
 * The bounds of the state machine. The limits on sessions and on the history affect the result of a log entry. All
 * replicas must use the same values, so they are constants of the release and not options.
 */
export const stateMachineLimits = {
  sessionsMax: 10_000,
  /** A session ends when no command has used it for this long, measured in log time. */
  sessionIdleMsMax: 3_600_000,
  /** How far a sequence number may be ahead of the acknowledged one. */
  sessionWindowMax: protocolLimits.sessionWindowMax,
  /**
   * The size of one session's unacknowledged results. Beyond it the client must acknowledge some before it may write.
   */
  sessionResultBytesMax: 4 * 1_048_576,
  /** The size of the unacknowledged results of all sessions. Beyond it the least recently used session ends. */
  sessionTableBytesMax: 256 * 1_048_576,
  sessionRowBytesMax: 16 * 1_048_576,
  /**
   * The decoder's limit on cells for a stored session. It fits any session, even one whose results have many tiny
   * entries.
   */
  sessionRowCellsMax: 4 * 16 * 1_048_576,
  /** Revisions that the history keeps, for all keys together. */
  historyRevisionsMax: 65_536,
  /** The total size of the changes that the history keeps. */
  historyBytesMax: 32 * 1_048_576,
  /**
   * The history drops revisions that are older than this in log time, which includes the time that the cluster was
   * down.
   */
  historyAgeMsMax: 3_600_000,
  /**
   * The size of the previous keys and values that the history keeps for one revision. Beyond it none of them is kept.
   */
  historyPreviousBytesMax: HISTORY_PREVIOUS_BYTES_MAX,
  /** The most keys that one revision can change, and the bounds on the encoding of those changes. */
  changesMax: CHANGES_MAX,
  changeRowBytesMax: 24 * 1_048_576,
  changeRowCellsMax: CHANGES_MAX * CHANGE_CELLS + 1,
  /** One row of the state file holds the changes of at most this many revisions, and of about this many bytes. */
  chunkRevisionsMax: 1_024,
  chunkBytesMax: 262_144,
  /** Short values share buffers of this size, so one short value keeps at most this much memory alive. */
  valueSlabBytes: 4_096,
  membershipRowBytesMax: 4 * 1_048_576,
  membershipNodesMax: 1_024,
  snapshotMetaBytesMax: 4 * 1_048_576 + 1_024,
  /** The most bytes that one call of `SnapshotSource.read` may ask for. */
  snapshotReadBytesMax: 16 * 1_048_576,
  /** Free disk space that taking a snapshot leaves for the log. */
  snapshotReserveBytes: 16 * 1_048_576,
  /** A flush of the state starts after this many entries, bytes of log, bytes in memory, or milliseconds. */
  flushAfterEntries: 400_000,
  flushAfterLogBytes: 256 * 1_048_576,
  flushAfterBytes: 32 * 1_048_576,
  flushAfterMs: 10_000,
  /**
   * With a large cache, the memtable may grow to this share of the cache's size before a flush, up to
   * `flushAfterBytesMax`.
   */
  flushCacheShare: 1 / 8,
  flushAfterBytesMax: 192 * 1_048_576,
  /**
   * A flush that would rewrite this much of the file is postponed while the node is busy, that is, while it applies
   * more than `quietEntriesMax` entries, or changes as many keys, in `flushAfterMs`.
   */
  expensiveFlushBytesMin: 128 * 1_048_576,
  quietEntriesMax: 1_000,
  /**
   * With more changed keys than this, `close` skips the flush and the next start replays the log. The flush could take
   * too long: supervisors kill a process that needs 10 s to stop.
   */
  flushedAtCloseKeysMax: 100_000,
  /** A checksum or the copy for a backup is cancelled when it has made the WAL this much longer than twice the state. */
  pinnedWalBytesMax: 1_073_741_824,
  /** By default the cache takes this share of the memory that the process may use, but at least `cacheBytesMin`. */
  cacheMemoryShare: 1 / 8,
  cacheBytesMin: 16 * 1_048_576,
  /** Length of the WAL after which a checkpoint starts. */
  checkpointAfterBytes: 32 * 1_048_576,
  /** A state file with at least this many free bytes, and more free than used, is rewritten when it is opened. */
  freeBytesMin: 64 * 1_048_576,
  /**
   * Opening rewrites a mostly free state file only if at most this much of it is used, because the start waits for it.
   */
  compactedAtStartBytesMax: 1_073_741_824,
  sqlProcessesDefault: 4,
  sqlProcessesMax: 10,
  /** The most queries that may wait for a process. A further query fails with `resource_exhausted`. */
  sqlQueriesWaitingMax: 64,
  /** Resident memory of a query process, Node.js included. Beyond it the process is killed. */
  sqlProcessBytesMax: 384 * 1_048_576,
  /** How long after the deadline of its query a process kills itself, if its parent has not done so. */
  sqlProcessGraceMs: 1_000,
  /** How long opening waits for an earlier machine that still has the directory locked. */
  lockPatienceMs: 2_000,
  /** After running queries have blocked this many checkpoints, new queries wait until a checkpoint has run. */
  checkpointsHeldUpMax: 2,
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
