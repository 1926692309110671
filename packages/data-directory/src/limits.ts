/** Bounds of the use of a data directory. */
export const limits = {
  /** How long a starting node waits for the previous process to release the data directory. */
  claimPatienceMs: 2_000,
  /** With less free space than this a node is about to stop. */
  diskBytesMin: 64 * 1_048_576,
} as const;

/** Which entries stay in the log when it is compacted. */
export interface LogRetention {
  /** The log of a running node is compacted when it can drop this many bytes. */
  readonly compactionBytes: number;
  /** How many entries stay in the log for followers that are behind. Fewer stay if they exceed `retainedBytesMax`. */
  readonly retainedEntriesMin: number;
  /** The maximum size of the retained entries. If it is `undefined`, `compactionBytes` applies. */
  readonly retainedBytesMax: number | undefined;
}

/** The default retention, which a running node and the compaction of a stopped node share. */
export const LOG_RETENTION_DEFAULTS: LogRetention = {
  compactionBytes: 64 * 1_048_576,
  retainedEntriesMin: 10_000,
  retainedBytesMax: undefined,
};
