/**
 * The layout of a cache in shared memory, on which its writing and its reading thread agree. `entry-records.ts` has the
 * layout of the records in it.
 */
import type { HashSecret } from "./key-hash.ts";

/**
 * A block of shared memory that the cache's writer sends to its reader. The header comes first, and a later block never
 * replaces an earlier one. A "piece" holds the records of entries.
 */
export type CachePart =
  | {
      readonly kind: "header";
      readonly memory: SharedArrayBuffer;
      readonly pieceBytes: number;
      readonly secret: HashSecret;
    }
  | { readonly kind: "piece"; readonly memory: SharedArrayBuffer; readonly index: number }
  /** A hash table for the cache's index. The cache has at most one table of each size. */
  | { readonly kind: "table"; readonly memory: SharedArrayBuffer };

export const HEADER_BYTES = 72;

/**
 * Positions in the header, counted in 32-bit words. `SEQUENCE` is the counter of the sequence lock, which is odd while
 * the cache must not be read.
 */
export const SEQUENCE = 0;
export const TABLE_WORDS = 1;
export const IS_GROWING = 2;
export const IS_WHOLE = 3;
export const IS_ALONE = 10;
/** Positions in the header, counted in numbers of eight bytes. */
export const REVISION = 2;
export const APPLIED_INDEX = 3;
export const LOG_TIME_MS = 6;
/** The log time of a node that is alone, minus `performance.now()`, which is the same in all threads of a process. */
export const CLOCK_OFFSET_MS = 7;
/** The keys with a deadline up to this log time are gone. It is `NEVER` below write level 7. */
export const EXPIRED_BY_MS = 8;
/**
 * The position in the header of a 64-bit counter, which the reading thread increments for each read that it answers.
 */
export const READ_COUNT = 4;
