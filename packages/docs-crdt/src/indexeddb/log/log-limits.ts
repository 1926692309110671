const KIB = 1_024;
const MIB = 1_024 * KIB;

/** The sizes of a `LogStore`. None of them is part of the format, and tests use tiny ones. */
export interface LogLimits {
  /** The log is compacted into a segment at this size. It is kept small because every open reads the whole log. */
  readonly logBytesTarget: number;
  /** The size of a block. In a page, the fixed cost of a synchronous read is about that of reading this many bytes. */
  readonly blockBytesTarget: number;
  /** Segments up to this size are loaded whole. Larger ones are read block by block, on demand. */
  readonly loadedSegmentBytesMax: number;
  readonly cacheBytesMax: number;
  /** Scans and merges read up to this many blocks at a time. */
  readonly readBlocksMax: number;
  /** The maximum number of queued changes that a tab commits together while it holds the lock once. */
  readonly batchChangesMax: number;
  /** How often a change is attempted when other tabs keep stealing the lock and committing first. */
  readonly commitAttemptsMax: number;
}

export const LOG_LIMITS: LogLimits = {
  logBytesTarget: 256 * KIB,
  blockBytesTarget: 128 * KIB,
  loadedSegmentBytesMax: 2 * MIB,
  cacheBytesMax: 128 * MIB,
  readBlocksMax: 8,
  batchChangesMax: 100,
  commitAttemptsMax: 10,
};
