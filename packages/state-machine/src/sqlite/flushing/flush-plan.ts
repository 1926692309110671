/** Decides when the memtable is flushed. It has no clock and no effects. */
import { stateMachineLimits } from "../../limits.ts";

/**
 * A flush starts when the first of these bounds is reached. If an earlier flush still runs, `apply` waits once the
 * unflushed entries reach 1.5 times a bound.
 */
export interface FlushLimits {
  /** How long a start after a crash would take to replay the entries. */
  readonly flushAfterReplayMs?: number;
  /** The number of log entries that were applied since the last flush. */
  readonly flushAfterEntries: number;
  /** The size of the log entries since the last flush. This bounds how much log the node must keep. */
  readonly flushAfterLogBytes: number;
  /**
   * The memory that the memtable takes. A state machine without a log keeps the log entries in memory, which count too.
   */
  readonly flushAfterBytes: number;
  /**
   * The age of the oldest unflushed entry. An expensive flush waits up to six times as long while entries keep coming.
   */
  readonly flushAfterMs: number;
}

/** The bounds of a flush, and how far two of them may grow with the state. Without a maximum, a bound is fixed. */
export interface GrowingLimits extends FlushLimits {
  /** The memtable may grow to this share of what its flush would rewrite. */
  readonly grownShare?: number;
  readonly grownBytesMax?: number | undefined;
  readonly grownReplayMsMax?: number | undefined;
}

/** What was applied since the last flush began. */
export interface Backlog {
  readonly entryCount: number;
  readonly logBytes: number;
  readonly memoryBytes: number;
  /** About how much of the file a flush would write again: one page for each changed key. */
  readonly rewrittenBytes: number;
  /** The part of `rewrittenBytes` that is due to existing keys. New entries share pages at the end of the table. */
  readonly scatteredBytes: number;
}

export interface Replay {
  /** How long it took to apply the entries since the last flush. `keyCount` is the number of keys that they changed. */
  readonly applyMs: number;
  readonly keyCount: number;
  /** Whether the state machine is still replaying the entries that the log had when it was opened. */
  readonly isReplaying: boolean;
}

/** What to do with the memtable now. `stall` means to flush it, and to apply nothing until that flush has begun. */
export type FlushDecision = "wait" | "flush" | "stall";

/**
 * How many periods of `flushAfterMs` the oldest unflushed entry has waited, and how many changes came in the last one.
 */
export interface Waited {
  readonly periodCount: number;
  readonly recentChangeCount: number;
}

/**
 * An expensive flush is postponed for at most this many periods of `flushAfterMs`. Under a moderate load, that keeps
 * the replay after a crash far below its bound.
 */
const PERIODS_MAX = 6;
const STALL_FACTOR = 1.5;
/**
 * During the replay at a start, the bounds on size are this many times as high. A crash can leave the entries of two
 * memtables to replay, and the start should not wait for a flush.
 */
const REPLAY_FACTOR = 4;
/**
 * The estimated milliseconds that a replay adds to the time of applying, for each entry, byte of log and changed key. A
 * replay reads and verifies the log twice, and begins with an empty cache.
 */
const REPLAY_MS = { entry: 0.01, logByte: 0.000_006, key: 0.008 };

/**
 * Changes that are scattered over a large file rewrite most of its pages, however many they are. So once a flush would
 * rewrite this much, the bounds on memory and replay grow in proportion, and more changes share each page.
 */
const GROWTH_FROM_BYTES = 64 * 1_048_576;

function replayMsOf({ entryCount, logBytes }: Backlog, { applyMs, keyCount }: Replay): number {
  return applyMs + entryCount * REPLAY_MS.entry + logBytes * REPLAY_MS.logByte + keyCount * REPLAY_MS.key;
}

/**
 * Decides whether the memtable is flushed now. The caller passes `waited` at the end of each period of `flushAfterMs`.
 */
export function decideFlush(backlog: Backlog, replay: Replay, limits: GrowingLimits, waited?: Waited): FlushDecision {
  if (hasReached(STALL_FACTOR, backlog, replay, limits)) return "stall";
  if (hasReached(1, backlog, replay, limits)) return "flush";
  if (waited === undefined) return "wait";
  const isBusy = waited.recentChangeCount > stateMachineLimits.quietEntriesMax;
  return isExpensive(backlog) && isBusy && waited.periodCount < PERIODS_MAX ? "wait" : "flush";
}

/**
 * Whether the backlog has reached a bound, times `factor`. The factor does not apply to a grown bound, which already
 * takes much memory and makes the replay long (MQ8).
 */
function hasReached(factor: number, backlog: Backlog, replay: Replay, limits: GrowingLimits): boolean {
  const { flushAfterReplayMs = Infinity, grownShare = 0, grownBytesMax = 0, grownReplayMsMax = 0 } = limits;
  const growth = backlog.scatteredBytes / GROWTH_FROM_BYTES;
  const grownBytes = growth > 1 ? Math.min(grownBytesMax, backlog.scatteredBytes * grownShare) : 0;
  const grownMs = growth > 1 ? Math.min(grownReplayMsMax, growth * flushAfterReplayMs) : 0;
  const sizeFactor = replay.isReplaying ? factor * REPLAY_FACTOR : factor;
  const memtableCount = replay.isReplaying ? 2 : 1;
  return (
    backlog.entryCount >= sizeFactor * limits.flushAfterEntries ||
    backlog.logBytes >= sizeFactor * limits.flushAfterLogBytes ||
    backlog.memoryBytes >= Math.max(sizeFactor * limits.flushAfterBytes, memtableCount * grownBytes) ||
    (!replay.isReplaying && replayMsOf(backlog, replay) >= Math.max(factor * flushAfterReplayMs, grownMs))
  );
}

/**
 * Whether a flush would rewrite much of the file. Postponing it pays, because further changes fall on the same pages.
 */
export function isExpensive({ rewrittenBytes }: Backlog): boolean {
  return rewrittenBytes >= stateMachineLimits.expensiveFlushBytesMin;
}
