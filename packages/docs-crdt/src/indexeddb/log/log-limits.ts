const KIB = 1_024;
const MIB = 1_024 * KIB;

/** The sizes of a `LogStore`. None of them is part of the format, and tests use tiny ones. */
export interface LogLimits {
  /** The log becomes a segment at this size. Every open reads the whole log. */
  readonly logBytesTarget: number;
  /** A synchronous read in a page has a fixed cost, which is about that of this many bytes. */
  readonly blockBytesTarget: number;
  /** Larger segments are read on demand. */
  readonly loadedSegmentBytesMax: number;
  readonly cacheBytesMax: number;
  /** Scans and merges read up to this many blocks at a time. */
  readonly readBlocksMax: number;
  /** Changes that share one turn and one commit. */
  readonly turnChangesMax: number;
  /** How often a change is made again after another tab took the turn away. */
  readonly turnAttemptsMax: number;
}

export const LOG_LIMITS: LogLimits = {
  logBytesTarget: 256 * KIB,
  blockBytesTarget: 128 * KIB,
  loadedSegmentBytesMax: 2 * MIB,
  cacheBytesMax: 128 * MIB,
  readBlocksMax: 8,
  turnChangesMax: 100,
  turnAttemptsMax: 10,
};
