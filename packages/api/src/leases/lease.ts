/**
 * A lease is a time to live that keys can be bound to. When it ends, all its keys are deleted at one revision. Its id
 * is an integer from 1 to 2^53 - 1, chosen by the client that grants it or else taken from the log.
 */
export type LeaseId = number;

/** How long a lease was granted for, and how much of that time is left. */
export interface LeaseStatus {
  readonly leaseId: LeaseId;
  /** As granted. Every keep-alive starts it again. */
  readonly ttlMs: number;
  /** By the log time of the answering node. 0 for a lease that is due but has not ended yet. */
  readonly remainingMs: number;
}

/** Limits how long a key exists: by an existing lease, by its own time to live, or as before. At most one of them. */
export interface LeaseBinding {
  /** Fails with `not_found` when there is no such lease, or when it was created by a key's `ttlMs`. */
  readonly leaseId?: LeaseId;
  /**
   * Creates a lease for this key alone. It ends with the key or with its next change that does not keep it. No
   * other key can be bound to it, and it does not count towards the limit of leases.
   */
  readonly ttlMs?: number;
  /** As `ttlMs`, until this date by the clocks of the cluster. A number is milliseconds since 1970. The past is refused. */
  readonly expiresAt?: Date | number;
  /**
   * The key keeps its lease or its time to live, which does not start again. A new key gets neither, and stays until it is
   * deleted.
   */
  readonly keepLifetime?: boolean;
}
