import { limits, type KeyExpiry, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX, WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import { withoutOwnLease } from "../expiry/live-keys.ts";
import type { KeyValueTable } from "../keys/key-value-table.ts";
import { systemEntry } from "../keys/system-entry.ts";
import { ownerOf } from "../migrations/own-leases.ts";
import { AllLeases } from "./all-leases.ts";
import type { GrantOutcome, LeaseTable, SavedLease } from "./lease-table.ts";

/** The system key with the next free lease number, in 16 decimal digits. */
export const NEXT_LEASE_KEY = `${SYSTEM_KEY_PREFIX}ttl/n`;

/** The state that a command runs on, and the index and time of its log entry. */
interface Place {
  readonly table: KeyValueTable;
  readonly leases: LeaseTable;
  readonly index: number;
  readonly logTimeMs: number;
}

/** Returns the expiry of a key that gets this time to live now. */
export function expiryAfter(durationMs: number, logTimeMs: number): KeyExpiry {
  return { ttlMs: Math.max(durationMs, limits.leaseTtlMsMin), deadlineMs: Math.ceil(logTimeMs) + durationMs };
}

/** Makes the changes that one command causes to the leases of the keys that it sets and deletes. */
export class KeyLeases {
  readonly #place: Place;
  /** The next free lease number, once this command has taken one. `keep` stores it. */
  #nextNumber: LeaseId | undefined;

  constructor(place: Place) {
    this.#place = place;
  }

  /** Grants a lease in the lease table. */
  grant(leaseId: LeaseId | undefined, ttlMs: number, isOwnedByKey: boolean): GrantOutcome {
    const { table, leases, index, logTimeMs } = this.#place;
    if (leaseId !== undefined) {
      if (new AllLeases(leases, table).keyCount(leaseId) > 0) return { kind: "refused", reason: "leaseExists" };
      // A key that had this id below write level 7 must not count as a key of the new lease.
      const owner = ownerOf(table, leaseId);
      if (owner !== undefined) table.put(withoutOwnLease(owner));
    }
    const firstNumber = leaseId ?? this.takeNumber() ?? index;
    return leases.grant({ leaseId, firstNumber, ttlMs, logTimeMs, isOwnedByKey });
  }

  /**
   * Returns a lease number that has never been in use, from write level 2 on. It is the index of the log entry, unless
   * earlier commands have taken several numbers each and so run ahead of the log.
   */
  takeNumber(): LeaseId | undefined {
    const { table, leases, index } = this.#place;
    if (this.#nextNumber === undefined && writeLevelIn(table) < WRITE_LEVELS.expiryIndex) return undefined;
    const stored = (): LeaseId => Number(new TextDecoder().decode(table.get(NEXT_LEASE_KEY)?.value));
    const leaseId = leases.firstFree(this.#nextNumber ?? Math.max(index, stored()));
    this.#nextNumber = leaseId + 1;
    return leaseId;
  }

  /** Unbinds a key from its lease. If that is the key's own lease, it ends too (AL4), and is returned. */
  release(entry: KeyValueEntry | undefined): SavedLease | undefined {
    const leaseId = boundLeaseOf(entry);
    if (leaseId === undefined) return undefined;
    const { leases } = this.#place;
    leases.unbind(leaseId);
    return leases.find(leaseId)?.isOwnedByKey === true ? leases.end(leaseId) : undefined;
  }

  /** Undoes `release`. */
  rebind(entry: KeyValueEntry | undefined, ended: SavedLease | undefined): void {
    const { leases } = this.#place;
    const leaseId = boundLeaseOf(entry);
    if (ended !== undefined) leases.put(ended);
    if (leaseId !== undefined) leases.bind(leaseId);
  }

  /** Undoes the binding of a new entry. With `isGranted`, its lease was created for that entry and ends too. */
  unbind(entry: KeyValueEntry | undefined, isGranted: boolean): void {
    const { leases } = this.#place;
    const leaseId = boundLeaseOf(entry);
    if (leaseId === undefined) return;
    leases.unbind(leaseId);
    if (isGranted) leases.end(leaseId);
  }

  keep(): void {
    if (this.#nextNumber === undefined) return;
    const digits = new TextEncoder().encode(String(this.#nextNumber).padStart(16, "0"));
    this.#place.table.put(systemEntry(NEXT_LEASE_KEY, digits));
  }
}

/** Returns the lease of the lease table to which the key is bound. */
export function boundLeaseOf(entry: KeyValueEntry | undefined): LeaseId | undefined {
  return entry?.expiry === undefined ? entry?.leaseId : undefined;
}
