/** Decides when the memtable is flushed. It has no clock and no effects. */
import { stateMachineLimits } from "../../limits.ts";

/** A flush starts at the first of these bounds. While an earlier flush runs, `apply` waits from 1.5 times as much on. */
export interface FlushLimits {
  /** How long a start after a crash would take to replay the entries. */
  readonly flushAfterReplayMs?: number;
  /** Entries of the log. */
  readonly flushAfterEntries: number;
  /** Bytes of those entries. They bound the length of the log. */
  readonly flushAfterLogBytes: number;
  /** Memory of the memtable. Without a log, the entries stay in memory and count too. */
  readonly flushAfterBytes: number;
  /** The age of the oldest entry. An expensive flush waits up to six times as long while entries keep coming. */
  readonly flushAfterMs: number;
}

/** What was applied since the last flush began. */
export interface Backlog {
  readonly entryCount: number;
  readonly logBytes: number;
  readonly memoryBytes: number;
  /** About how much of the file a flush would write again: one page for each changed key. */
  readonly rewrittenBytes: number;
}

export interface Replay {
  /** The time that applying the backlog has taken, and the keys that it has changed. */
  readonly applyMs: number;
  readonly keyCount: number;
  /** The machine has not reached the entry at which the log ended when it was opened. */
  readonly isReplaying: boolean;
}

/** `stall`: flush, and apply nothing until that flush has begun. */
export type FlushDecision = "wait" | "flush" | "stall";

/** How often `flushAfterMs` has passed since the oldest entry, and the entries that were applied in the last period. */
export interface Waited {
  readonly periodCount: number;
  readonly recentEntryCount: number;
}

/** Under a moderate load, this keeps the replay after a crash far below its bound. */
const PERIODS_MAX = 6;
const STALL_FACTOR = 1.5;
/** A crash leaves the entries of two memtables. A start should replay them without waiting for a flush. */
const REPLAY_FACTOR = 4;
/** What a replay costs besides applying: it reads and verifies the log twice, and finds no key in the cache. */
const REPLAY_MS = { entry: 0.01, logByte: 0.000_006, key: 0.008 };

function replayMsOf({ entryCount, logBytes }: Backlog, { applyMs, keyCount }: Replay): number {
  return applyMs + entryCount * REPLAY_MS.entry + logBytes * REPLAY_MS.logByte + keyCount * REPLAY_MS.key;
}

/** @param waited given at the end of each period of `flushAfterMs` */
export function decideFlush(backlog: Backlog, replay: Replay, limits: FlushLimits, waited?: Waited): FlushDecision {
  const sizeShare = Math.max(
    backlog.entryCount / limits.flushAfterEntries,
    backlog.logBytes / limits.flushAfterLogBytes,
    backlog.memoryBytes / limits.flushAfterBytes,
  );
  const timeShare = replayMsOf(backlog, replay) / (limits.flushAfterReplayMs ?? Infinity);
  const share = replay.isReplaying ? sizeShare / REPLAY_FACTOR : Math.max(sizeShare, timeShare);
  if (share >= 1) return share >= STALL_FACTOR ? "stall" : "flush";
  if (waited === undefined) return "wait";
  const isBusy = waited.recentEntryCount > stateMachineLimits.quietEntriesMax;
  return isExpensive(backlog) && isBusy && waited.periodCount < PERIODS_MAX ? "wait" : "flush";
}

/** Such a flush costs little more when it waits for more changes, because they share its pages. */
export function isExpensive({ rewrittenBytes }: Backlog): boolean {
  return rewrittenBytes >= stateMachineLimits.expensiveFlushBytesMin;
}
