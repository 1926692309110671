/**
 * Which commands and rules a cluster uses. A node stops at a log entry that it cannot decode, and replicas must apply the
 * same rules. So the replicated state holds a level, which the leader raises when every member supports a higher one.
 */
import { SYSTEM_KEY_PREFIX } from "../entries/key.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";

export const WRITE_LEVELS = {
  /** Every node supports this level. */
  first: 0,
  /**
   * This level adds swaps with a lifetime, `keepLifetime`, the steps `append`, `move` and `add`, nested transactions,
   * and compares of ranges.
   */
  coordination: 1,
  /** The leases of keys with a time to live do not count towards the limit of leases. */
  expiryIndex: 2,
  /** A write may name earlier writes of its session that it must follow. */
  writeOrder: 3,
  /** Documents and their tickets have a system entry each. */
  documentRows: 4,
  /** One log entry may hold several writes. */
  batches: 5,
  /** The step `get` may ask for the time that its key has left. */
  ttlStep: 6,
  /** No leader gives a vote to an instance with `voter: false`. It shares its level with `ttlStep`. */
  permanentLearners: 6,
  /** A key is gone when log time reaches its deadline, and has no lease for that. This adds `touch` and `expireKeys`. */
  deadlines: 7,
  /** Every node supports this level, and a leader raises its cluster to it before it serves. */
  required: 6,
} as const;

export const WRITE_LEVEL_MAX: number = WRITE_LEVELS.deadlines;

/** The system key that stores the cluster's write level, as one byte. Without this key the level is 0. */
export const WRITE_LEVEL_KEY = `${SYSTEM_KEY_PREFIX}write-level`;

export function writeLevelIn(table: { get(key: string): KeyValueEntry | undefined }): number {
  return table.get(WRITE_LEVEL_KEY)?.value[0] ?? WRITE_LEVELS.first;
}

/**
 * Returns the feature names by which a node or client announces its write levels: one name for each level from 1 on.
 */
export function writeLevelFeatures(levelMax: number): readonly string[] {
  return Array.from({ length: levelMax }, (_, below) => `writeLevel${below + 1}`);
}

export function writeLevelOfFeatures(features: readonly string[]): number {
  let level = 0;
  while (features.includes(`writeLevel${level + 1}`)) level += 1;
  return level;
}
