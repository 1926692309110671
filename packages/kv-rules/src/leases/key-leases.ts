// `KeyLeases` makes the changes that one command causes to the leases of the keys that it sets and deletes.

/** The state that a command runs on, and the index and time of its log entry. */
import { limits, type KeyValueEntry, type LeaseId, type StoredLease } from "@aspenjs/kv";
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
  #knownIndexed: boolean | undefined;
  /** The next free lease number, once this command has taken one. `keep` stores it. */
  #nextNumber: LeaseId | undefined;

  constructor(place: Place) {
    this.#place = place;
  }

  /** Whether the leases of keys with a time to live go into the expiry index. */
  get isIndexed(): boolean {
    const { table, leases } = this.#place;
    return (this.#knownIndexed ??= leases.expiry.isInUse(table));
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

  /**
   * Returns a lease number that is not in use (AX1). It is the index of the log entry, unless earlier commands have
   * taken several numbers each and so run ahead of the log.
   */
  takeNumber(): LeaseId {
    const { table, leases, index } = this.#place;
    const leaseId = leases.firstFree(this.#nextNumber ?? Math.max(index, leases.expiry.nextNumber(table)));
    this.#nextNumber = leaseId + 1;
    return leaseId;
  }

  /**
   * Adds the lease for a key's time to live to the expiry index.
   * @param leaseId a number from `takeNumber`
   * @param durationMs the time until the deadline. If it is below the minimum time to live, the lease reports that
   * minimum.
   */
  addToIndex(leaseId: LeaseId, durationMs: number): void {
    const { table, leases, logTimeMs } = this.#place;
    const ttlMs = Math.max(durationMs, limits.leaseTtlMsMin);
    leases.expiry.put(table, { leaseId, ttlMs, deadlineMs: Math.ceil(logTimeMs) + durationMs });
  }

  /**
   * Unbinds a key from its lease. If that is the lease of the key's own time to live, it ends too (AL4), and is
   * returned.
   */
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
    // Only a lease of the lease table needs its key counted again, because the expiry index keeps no counts.
    if (entry?.leaseId !== undefined && leases.find(entry.leaseId) !== undefined) leases.bind(entry.leaseId);
  }

  /**
   * Undoes the binding of a new entry to its lease. With `isGranted`, the lease was created for that entry and ends
   * too.
   */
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
