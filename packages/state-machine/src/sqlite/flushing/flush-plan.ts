/** Decides when the memtable is flushed. It has no clock and no effects. */
import { stateMachineLimits } from "../../limits.ts";

/** A flush starts at the first of these bounds. While an earlier flush runs, `apply` waits from 1.5 times as much on. */
export interface FlushLimits {
  /** Entries of the log. They bound the replay after a crash. */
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

/** `stall`: flush, and apply nothing until that flush has begun. */
export type FlushDecision = "wait" | "flush" | "stall";

/** How often `flushAfterMs` has passed since the oldest entry, and the entries that were applied in the last period. */
export interface Waited {
  readonly periodCount: number;
  readonly recentEntryCount: number;
}

/** Under a moderate load, this keeps the replay after a crash far below `flushAfterEntries`. */
const PERIODS_MAX = 6;
const STALL_FACTOR = 1.5;

/** @param waited given at the end of each period of `flushAfterMs` */
export function decideFlush(backlog: Backlog, limits: FlushLimits, waited?: Waited): FlushDecision {
  const share = Math.max(
    backlog.entryCount / limits.flushAfterEntries,
    backlog.logBytes / limits.flushAfterLogBytes,
    backlog.memoryBytes / limits.flushAfterBytes,
  );
  if (share >= 1) return share >= STALL_FACTOR ? "stall" : "flush";
  if (waited === undefined) return "wait";
  const isBusy = waited.recentEntryCount > stateMachineLimits.quietEntriesMax;
  return isExpensive(backlog) && isBusy && waited.periodCount < PERIODS_MAX ? "wait" : "flush";
}

/** Such a flush costs little more when it waits for more changes, because they share its pages. */
export function isExpensive({ rewrittenBytes }: Backlog): boolean {
  return rewrittenBytes >= stateMachineLimits.expensiveFlushBytesMin;
}
