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

/** Limits how long a key exists: by an existing lease or by its own time to live. At most one of the two. */
export interface LeaseBinding {
  /** Fails with `not_found` when there is no such lease, or when it was created by a key's `ttlMs`. */
  readonly leaseId?: LeaseId;
  /**
   * Creates a lease for this key alone. It ends with the key or with its next change. No other key can be bound to it.
   */
  readonly ttlMs?: number;
}
