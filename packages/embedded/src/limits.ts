/** The times and sizes of `syncDocument`. */
export const limits = {
  /** After a round in which no peer has worked, the next one follows within this time, then within twice as much. */
  syncRetryMsMin: 200,
  syncRetryMsMax: 3_200,
  /** The same after a refusal, which seldom ends soon. */
  syncRefusedRetryMsMax: 25_600,
  /** Comparisons with a busy peer that may fail in a row before another peer is tried. */
  syncAttemptsMax: 3,
  /** Between two comparisons while the copy keeps changing, and before the first question about a large value. */
  syncPauseMs: 50,
  /** An idle synchronization looks this often for failures, and for large values that the peer lacked. */
  syncCheckMs: 5_000,
  /** After a large value has found no room. */
  syncFullPauseMs: 2_000,
  /** Large values that make no progress for this long are a failure. */
  syncStallMs: 20_000,
  /** Large values that are fetched at a time, and their size together. A larger one is fetched alone. */
  syncFetchesMax: 4,
  syncFetchBytesMax: 16 * 1_048_576,
} as const;
