import type { LeaseId, LeaseStatus } from "../leases/lease.ts";
import type { ReadLabel, ReadOptions } from "./read.ts";

/** Asks for the remaining time of a lease, and optionally for its keys. */
export interface GetLeaseRequest extends ReadOptions {
  readonly leaseId: LeaseId;
  /** How many of the lease's keys to return. Default 0, at most 10,000. */
  readonly keysLimit?: number;
}

/** The status of a lease, and the keys that are bound to it. */
export interface GetLeaseResult extends ReadLabel {
  /** `undefined` when there is no such lease: it was never granted, has ended, or was revoked. */
  readonly lease: LeaseStatus | undefined;
  /** The number of all keys that are bound to the lease. */
  readonly keyCount: number;
  /** The first keys that are bound to the lease, in key order, with at most 4 MiB together. */
  readonly keys: readonly string[];
}

/** Asks for one page of leases, in the order of their ids. */
export interface ListLeasesRequest extends ReadOptions {
  /** Lists leases with higher ids only. For the next page: the last id of the page before. Default 0. */
  readonly after?: LeaseId;
  /**
   * The most leases to return. Default 1,000, at most 10,000. With 0, `isTruncated` says whether there is any lease.
   */
  readonly limit?: number;
}

/** Leases in the order of their ids. */
export interface ListLeasesResult extends ReadLabel {
  readonly leases: readonly LeaseStatus[];
  readonly isTruncated: boolean;
}
