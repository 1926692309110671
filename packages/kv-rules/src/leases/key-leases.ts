/** What one command does to the leases of the keys that it changes. */
import { limits, type KeyValueEntry, type LeaseId, type StoredLease } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import type { FoundLease } from "./all-leases.ts";
import type { GrantOutcome, LeaseTable } from "./lease-table.ts";

interface Place {
  readonly table: KeyValueTable;
  readonly leases: LeaseTable;
  readonly index: number;
  readonly logTimeMs: number;
}

export class KeyLeases {
  readonly #place: Place;
  #isIndexed: boolean | undefined;
  /** Only after the command has taken a number. It is stored when the command is kept. */
  #nextNumber: LeaseId | undefined;

  constructor(place: Place) {
    this.#place = place;
  }

  /** Whether the leases of keys with a time to live go into the expiry index. */
  get isIndexed(): boolean {
    const { table, leases } = this.#place;
    return (this.#isIndexed ??= leases.expiry.isInUse(table));
  }

  /** Grants a lease in the lease table. */
  grant(leaseId: LeaseId | undefined, ttlMs: number, isOwnedByKey: boolean): GrantOutcome {
    const { table, leases, index, logTimeMs } = this.#place;
    if (leaseId !== undefined && leases.expiry.find(table, leaseId) !== undefined) {
      return { kind: "refused", reason: "leaseExists" };
    }
    const firstNumber = leaseId === undefined && this.isIndexed ? this.takeNumber() : index;
    return leases.grant({ leaseId, firstNumber, ttlMs, logTimeMs, isOwnedByKey });
  }

  /** (AX1) A number that no lease has. It is the index of the entry, unless transactions have taken numbers ahead. */
  takeNumber(): LeaseId {
    const { table, leases, index } = this.#place;
    const leaseId = leases.firstFree(this.#nextNumber ?? Math.max(index, leases.expiry.nextNumber(table)));
    this.#nextNumber = leaseId + 1;
    return leaseId;
  }

  /** @param leaseId from `takeNumber` @param durationMs may be below the least time to live, which the lease then reports */
  addToIndex(leaseId: LeaseId, durationMs: number): void {
    const { table, leases, logTimeMs } = this.#place;
    const ttlMs = Math.max(durationMs, limits.leaseTtlMsMin);
    leases.expiry.put(table, { leaseId, ttlMs, deadlineMs: Math.ceil(logTimeMs) + durationMs });
  }

  /** Unbinds the key. AL4: ends the key's own lease, and returns it. */
  release(entry: KeyValueEntry | undefined): FoundLease | undefined {
    if (entry?.leaseId === undefined) return undefined;
    const { leases } = this.#place;
    const lease = leases.find(entry.leaseId);
    if (lease === undefined) {
      const { leaseId, ttlMs, deadlineMs } = this.#removeFromIndex(entry.leaseId);
      return { leaseId, ttlMs, deadlineMs, isOwnedByKey: true, isIndexed: true };
    }
    leases.unbind(entry.leaseId);
    return lease.isOwnedByKey ? leases.end(entry.leaseId) : undefined;
  }

  /** Undoes `release`. */
  rebind(entry: KeyValueEntry | undefined, ended: FoundLease | undefined): void {
    const { table, leases } = this.#place;
    if (ended?.isIndexed === true) return leases.expiry.put(table, ended);
    if (ended !== undefined) leases.put(ended);
    // The index counts no keys.
    if (entry?.leaseId !== undefined && leases.find(entry.leaseId) !== undefined) leases.bind(entry.leaseId);
  }

  /** Undoes the binding of a new entry. @param isGranted the lease was made for it */
  unbind(leaseId: LeaseId, isGranted: boolean): void {
    const { leases } = this.#place;
    if (leases.find(leaseId) === undefined) {
      if (isGranted) this.#removeFromIndex(leaseId);
      return;
    }
    leases.unbind(leaseId);
    if (isGranted) leases.end(leaseId);
  }

  keep(): void {
    const { table, leases } = this.#place;
    if (this.#nextNumber !== undefined) leases.expiry.setNextNumber(table, this.#nextNumber);
  }

  #removeFromIndex(leaseId: LeaseId): StoredLease {
    const { table, leases } = this.#place;
    const lease = leases.expiry.remove(table, leaseId);
    assert(lease !== undefined, "AL3: keys are bound to existing leases");
    return lease;
  }
}
