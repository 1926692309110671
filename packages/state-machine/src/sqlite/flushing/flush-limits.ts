import { stateMachineLimits as limits } from "../../limits.ts";
import type { FlushLimits, GrowingLimits } from "./flush-plan.ts";

/**
 * A flush starts when replaying the unflushed entries would take this long. The memtables can grow during a flush
 * (MQ8), so a crash at the worst moment leaves three times as much to replay.
 */
const FLUSH_AFTER_REPLAY_MS = 800;
/** How far that bound grows with a large state. A crash at the worst moment leaves twice as much to replay. */
const GROWN_REPLAY_MS_MAX = 4_000;
/** A larger share saves more writes, and makes a start after a crash slower. */
const GROWN_SHARE = 1 / 9;
/** Two memtables of this share of the cache fit into what a node's `memoryBytesMax` leaves beside the cache. */
const BUDGET_SHARE = 1 / 3;

interface Memory {
  readonly cacheBytesMax: number;
  /** The size of the largest cache that the memory would allow. It limits how far memtables grow with the state. */
  readonly budgetBytes: number;
}

/**
 * Returns the thresholds of a flush. The defaults are lowered by a random share, because all replicas apply the same
 * entries at the same time, and would otherwise all flush at the same time. A bound that is given does not grow.
 * @param random a number from 0 to 1
 */
export function flushLimitsOf(
  { cacheBytesMax, budgetBytes }: Memory,
  random: number,
  given: Partial<FlushLimits> = {},
): GrowingLimits {
  const share = 1 - random / 4;
  const flushBytesMax = Math.min(limits.flushAfterBytesMax, cacheBytesMax * limits.flushCacheShare);
  const flushBytesMin = Math.min(limits.flushAfterBytes, Math.max(limits.cacheBytesMin, cacheBytesMax) / 4);
  const grownBytesMax = Math.min(limits.flushAfterBytesMax, budgetBytes * BUDGET_SHARE);
  return {
    flushAfterReplayMs: FLUSH_AFTER_REPLAY_MS * share,
    flushAfterEntries: limits.flushAfterEntries * share,
    flushAfterLogBytes: limits.flushAfterLogBytes * share,
    flushAfterBytes: Math.max(flushBytesMin, flushBytesMax) * share,
    flushAfterMs: Math.round(limits.flushAfterMs * share),
    grownShare: GROWN_SHARE * share,
    grownBytesMax: given.flushAfterBytes === undefined ? grownBytesMax * share : undefined,
    grownReplayMsMax: given.flushAfterReplayMs === undefined ? GROWN_REPLAY_MS_MAX * share : undefined,
    ...given,
  };
}
