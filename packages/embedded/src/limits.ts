/** The times and sizes of `syncDocument`. */
export const limits = {
  /** After a round in which no peer has worked, the next one follows within this time, then within twice as much. */
  syncRetryMsMin: 200,
  /** A page also waits up to 2 s before it dials an address again, and both together must stay below 5 s. */
  syncRetryMsMax: 2_000,
  /** The same after a refusal, which seldom ends soon. */
  syncRefusedRetryMsMax: 25_600,
  /**
   * While the browser reports that the device is offline, the pause grows faster and further. After 16 failed WebSockets in 2 to 4
   * minutes, Chromium delays each new one by 1 to 5 s, also when the network is back.
   */
  syncOfflineRetryFactor: 8,
  syncOfflineRetryMsMax: 120_000,
  /** A worker may get no event when the device is online again, so it checks this often. */
  syncOnlineCheckMs: 1_000,
  /** How often the age of a ticket is checked. A timer for its end would be late after a sleep. */
  syncTicketCheckMs: 1_000,
  /** After this many rounds without an answer, the addresses in the ticket may be out of date. */
  syncSilentRoundsMax: 16,
  /** Comparisons with a busy peer that may fail in a row before another peer is tried. */
  syncAttemptsMax: 3,
  /** Between two comparisons while the copy keeps changing, and before the first question about a large value. */
  syncPauseMs: 50,
  /** An idle synchronization compares the copies this often, and asks for large values that the peer lacked. */
  syncCheckMs: 5_000,
  /** After a large value has found no room. */
  syncFullPauseMs: 2_000,
  /** Large values that make no progress for this long are a failure. */
  syncStallMs: 20_000,
  /** Large values that are fetched at a time, and their size together. A larger one is fetched alone. */
  syncFetchesMax: 4,
  syncFetchBytesMax: 16 * 1_048_576,
} as const;
