import type { LeaseId, StoredLease } from "@aspenjs/kv";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import type { LeaseTable, SavedLease } from "./lease-table.ts";

/** A lease, with the information whether the lease table or the expiry index holds it. */
export interface FoundLease extends SavedLease {
  /** Set if the lease is in the expiry index, and not in the table of leases. */
  readonly isIndexed?: true;
}

/**
 * The leases of a store: those of its {@link LeaseTable}, and those of keys with a time to live, which are in its table
 * of keys. It has no state of its own, so a backend creates one for each read.
 */
export class AllLeases {
  readonly #leases: LeaseTable;
  readonly #table: KeyValueTable;

  constructor(leases: LeaseTable, table: KeyValueTable) {
    this.#leases = leases;
    this.#table = table;
  }

  status(leaseId: LeaseId): StoredLease | undefined {
    return this.#leases.status(leaseId) ?? this.#indexed(leaseId);
  }

  /** Returns up to `leasesMax` leases with numbers above `after`, in the order of their numbers. */
  page(after: LeaseId, leasesMax: number): readonly StoredLease[] {
    const all = [...this.#leases.page(after, leasesMax), ...this.#leases.expiry.page(this.#table, after, leasesMax)];
    return all.sort((left, right) => left.leaseId - right.leaseId).slice(0, leasesMax);
  }

  /**
   * Returns the leases that are due by this log time, in the order of their numbers. If there are too many, those of
   * the lease table are chosen first, so that a lock does not wait for a million keys, and then those with the earliest
   * deadlines.
   * @param isKeysOnly leaves out granted leases, and returns only those of keys with a time to live
   */
  dueBy(logTimeMs: number, leasesMax: number, isKeysOnly = false): readonly LeaseId[] {
    const due = this.#leases.dueBy(logTimeMs, leasesMax, isKeysOnly);
    const indexed = this.#leases.expiry.dueBy(this.#table, logTimeMs, leasesMax - due.length);
    return indexed.length === 0 ? due : [...due, ...indexed].sort((left, right) => left - right);
  }

  keyCount(leaseId: LeaseId): number {
    if (this.#leases.find(leaseId) !== undefined) return this.#leases.keyCount(leaseId);
    return this.#indexed(leaseId) === undefined ? 0 : 1;
  }

  /** @internal */
  find(leaseId: LeaseId): FoundLease | undefined {
    const saved = this.#leases.find(leaseId);
    if (saved !== undefined) return saved;
    const lease = this.#indexed(leaseId);
    return lease && { ...lease, isOwnedByKey: true, isIndexed: true };
  }

  /** @internal */
  isDue(leaseId: LeaseId, logTimeMs: number): boolean {
    return (this.status(leaseId)?.deadlineMs ?? Infinity) <= logTimeMs;
  }

  /** Gives the leases their full time to live again, and returns the ids of those that exist. @internal */
  renew(leaseIds: readonly LeaseId[], logTimeMs: number): readonly LeaseId[] {
    const renewed = new Set(this.#leases.renew(leaseIds, logTimeMs));
    return leaseIds.filter((leaseId) => {
      if (renewed.has(leaseId)) return true;
      const lease = this.#indexed(leaseId);
      if (lease === undefined) return false;
      this.#leases.expiry.put(this.#table, { ...lease, deadlineMs: Math.ceil(logTimeMs) + lease.ttlMs });
      return true;
    });
  }

  #indexed(leaseId: LeaseId): StoredLease | undefined {
    return this.#leases.expiry.find(this.#table, leaseId);
  }
}
