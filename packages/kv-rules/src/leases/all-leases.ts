import type { LeaseId, StoredLease } from "@aspenjs/kv";
import { expiredByMsOf, NEVER } from "../expiry/live-keys.ts";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import { ownerOf } from "../migrations/own-leases.ts";
import type { LeaseTable, SavedLease } from "./lease-table.ts";

/**
 * Finds a lease by its id: in the {@link LeaseTable} or, below write level 7, in the entry of a key with a time to live. It
 * has no state of its own, so a backend creates one for each read.
 */
export class AllLeases {
  readonly #leases: LeaseTable;
  readonly #table: KeyValueTable;

  constructor(leases: LeaseTable, table: KeyValueTable) {
    this.#leases = leases;
    this.#table = table;
  }

  status(leaseId: LeaseId): StoredLease | undefined {
    const lease = this.#leases.status(leaseId);
    const expiry = lease === undefined ? this.#ownerOf(leaseId)?.expiry : undefined;
    return expiry === undefined ? lease : { leaseId, ...expiry };
  }

  keyCount(leaseId: LeaseId): number {
    if (this.#leases.find(leaseId) !== undefined) return this.#leases.keyCount(leaseId);
    return this.#ownerOf(leaseId) === undefined ? 0 : 1;
  }

  /** @internal */
  find(leaseId: LeaseId): SavedLease | undefined {
    const lease = this.status(leaseId);
    return lease && (this.#leases.find(leaseId) ?? { ...lease, isOwnedByKey: true });
  }

  /** Gives the leases their full time to live again, and returns the ids of those that exist. @internal */
  renew(leaseIds: readonly LeaseId[], logTimeMs: number): readonly LeaseId[] {
    const renewed = new Set(this.#leases.renew(leaseIds, logTimeMs));
    return leaseIds.filter((leaseId) => {
      const owner = renewed.has(leaseId) ? undefined : this.#ownerOf(leaseId);
      if (owner?.expiry === undefined) return renewed.has(leaseId);
      const { ttlMs } = owner.expiry;
      this.#table.put({ ...owner, expiry: { ttlMs, deadlineMs: Math.ceil(logTimeMs) + ttlMs } });
      return true;
    });
  }

  #ownerOf(leaseId: LeaseId) {
    return expiredByMsOf(this.#table, 0) === NEVER ? ownerOf(this.#table, leaseId) : undefined;
  }
}
