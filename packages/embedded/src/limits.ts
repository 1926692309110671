/** The times and sizes of `syncDocument`. */
export const limits = {
  /** The first back-off after a round of attempts in which no peer has worked. It doubles with each further round. */
  syncRetryMsMin: 200,
  /**
   * The longest back-off. A browser also waits up to 2 s before it dials an address again, and the sum must stay below
   * 5 s.
   */
  syncRetryMsMax: 2_000,
  /** The longest back-off after a refusal, which seldom ends soon. */
  syncRefusedRetryMsMax: 25_600,
  /**
   * The factor by which the back-off grows while the browser reports that the device is offline. It is large, because
   * after 16 failed WebSockets in 2 to 4 minutes, Chromium delays each new one by 1 to 5 s, even when the network is
   * back.
   */
  syncOfflineRetryFactor: 8,
  syncOfflineRetryMsMax: 120_000,
  /** How often the online status is polled, because a web worker may get no event when the device is online again. */
  syncOnlineCheckMs: 1_000,
  /**
   * How often the age of the ticket is checked. A single timer for its expiry would be late after the device has slept.
   */
  syncTicketCheckMs: 1_000,
  /**
   * After this many rounds of attempts without a response, a new ticket is requested, because the old one's addresses
   * may be stale.
   */
  syncSilentRoundsMax: 16,
  /** How many comparisons with a busy peer may fail in a row before another peer is tried. */
  syncAttemptsMax: 3,
  /**
   * The pause between two comparisons while the replica keeps changing, and the shortest pause between polls for large
   * values.
   */
  syncPauseMs: 50,
  /** How often an idle synchronization compares the replicas, and asks for large values that the peer lacked. */
  syncCheckMs: 5_000,
  /** The pause after storing a large value has failed for lack of space. */
  syncFullPauseMs: 2_000,
  /** If the transfer of large values makes no progress for this long, the state becomes `failed`. */
  syncNoProgressMs: 20_000,
  /** How many large values are fetched at a time, and their maximum total size. A larger value is fetched alone. */
  syncFetchesMax: 4,
  syncFetchBytesMax: 16 * 1_048_576,
} as const;
