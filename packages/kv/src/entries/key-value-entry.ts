import type { ValueBlob } from "@aspenjs/ports";
import type { LeaseId } from "../leases/lease.ts";

/**
 * The store's change counter, a 53-bit integer. Each command that changes at least one key takes the next revision.
 * Revision 0 is the empty store.
 */
export type Revision = number;

/** The time to live of a key, and when it ends. */
export interface KeyExpiry {
  /** The whole time to live, which `touch` starts again. */
  readonly ttlMs: number;
  /** The key is gone from this log time on. Log time is the cluster's own clock, and no date: `ttl` gives the time left. */
  readonly deadlineMs: number;
}

/** A key, and the log time from which it is gone. */
export interface KeyDeadline {
  readonly key: string;
  readonly deadlineMs: number;
}

/** A key as the store holds it: its value, and when it was created and last changed. */
export interface KeyValueEntry {
  readonly key: string;
  readonly value: Uint8Array;
  /** Revision at which the key was created, after its last deletion if there was one. */
  readonly createRevision: Revision;
  /** Revision of the last change. */
  readonly modRevision: Revision;
  /** 1 at creation, incremented by every change. Starts again after a deletion. */
  readonly version: number;
  /** Absent when the key has no lease. */
  readonly leaseId?: LeaseId;
  /** Absent when the key has no time to live of its own. */
  readonly expiry?: KeyExpiry;
  /**
   * The blob that holds the content, if this is a large value. The content is in `value` too, unless the read has
   * `omitLargeValues`. The store's `readBlob` then reads it.
   */
  readonly blob?: ValueBlob;
}

/** A key and the value to store under it. */
export interface KeyValuePair {
  readonly key: string;
  readonly value: Uint8Array;
}
