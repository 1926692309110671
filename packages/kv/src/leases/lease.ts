/**
 * A lease is a time to live that keys can be bound to. When it ends, all its keys are deleted at one revision. Its id
 * is an integer from 1 to 2^53 - 1, chosen by the client that grants it or else taken from the log.
 */
export type LeaseId = number;

/** How long a lease was granted for, and how much of that time is left. */
export interface LeaseStatus {
  readonly leaseId: LeaseId;
  /** The time to live that was granted. Every keep-alive restarts it. */
  readonly ttlMs: number;
  /** The time left, by the answering node's log time. It is 0 for a lease that is due but has not ended yet. */
  readonly remainingMs: number;
}

/**
 * How long a key lives: as long as an existing lease, for its own time to live, or as before. Give at most one field.
 */
export interface LeaseBinding {
  /** Binds the key to this granted lease. The write fails with `not_found` if there is no such lease. */
  readonly leaseId?: LeaseId;
  /**
   * Gives the key a time to live of its own, which its entry shows as `expiry`. It needs no lease. The next change of the key
   * replaces it, unless that change keeps the lifetime.
   */
  readonly ttlMs?: number;
  /**
   * Like `ttlMs`, but the key ends at this date by the cluster's clocks. A number is milliseconds since 1970. A date in
   * the past is rejected.
   */
  readonly expiresAt?: Date | number;
  /**
   * The key keeps its lease or its time to live, which does not start again. A new key gets neither, and stays until it is
   * deleted.
   */
  readonly keepLifetime?: boolean;
}
