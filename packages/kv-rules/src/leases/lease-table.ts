/**
 * Leases, and how many keys are bound to each.
 *
 * The table is a function of the log: it sees log time and no clock. The leader decides when a lease that is due ends,
 * by an entry of the log (`lease-actions.ts`).
 *
 * Invariants
 * AL1  A lease ends only when its deadline has passed by log time, or when it is revoked.
 * AL2  `extendLeases` gives all leases their whole time to live again. This release applies it, but never
 *      proposes it.
 * AL3  Keys are bound to existing leases only: when a lease ends, its keys are deleted.
 * AL4  A key's own lease, made by the command that set the key, ends when the key is deleted, or changed without
 *      `keepLifetime`. From write level 2 on, new ones are not here (`migrations/own-leases.ts`).
 */
import { limits, type LeaseId, type StoredLease, type WriteRefusal } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import { LeaseNumbers } from "./lease-numbers.ts";

/** A lease as a backend stores it. */
export interface SavedLease extends StoredLease {
  /** Whether the lease was created for one key's time to live, and so ends with that key (AL4). */
  readonly isOwnedByKey: boolean;
}

/** All that a backend must store to rebuild a {@link LeaseTable}. */
export interface SavedLeases {
  readonly leases: readonly SavedLease[];
  /**
   * The log time at which all leases last got their full time to live again (AL2). It is one number for all, so that
   * such an extension need not rewrite every lease.
   */
  readonly extendedAtMs: number;
}

export interface LeaseGrant {
  /**
   * The number that the caller wants for the lease. If it is `undefined`, the first free one from `firstNumber` on is
   * taken.
   */
  readonly leaseId: LeaseId | undefined;
  readonly firstNumber: LeaseId;
  readonly ttlMs: number;
  readonly logTimeMs: number;
  readonly isOwnedByKey: boolean;
}

export type GrantOutcome =
  | { readonly kind: "granted"; readonly leaseId: LeaseId }
  | { readonly kind: "refused"; readonly reason: WriteRefusal };

/** The granted leases of a store, and how many keys each has. It runs on log time, so that all replicas agree. */
export class LeaseTable {
  readonly #leases = new Map<LeaseId, SavedLease>();
  readonly #numbers: LeaseNumbers;
  readonly #keyCounts = new Map<LeaseId, number>();
  readonly #changed = new Set<LeaseId>();
  #extendedAtMs: number;

  /** @param keyCounts how many keys are bound to each lease that has any */
  constructor(saved: SavedLeases, keyCounts: Iterable<readonly [LeaseId, number]> = []) {
    this.#extendedAtMs = saved.extendedAtMs;
    for (const lease of saved.leases) this.#leases.set(lease.leaseId, lease);
    this.#numbers = new LeaseNumbers(this.#leases.keys());
    for (const [leaseId, count] of keyCounts) {
      assert(this.#leases.has(leaseId), "AL3: keys are bound to existing leases");
      this.#keyCounts.set(leaseId, count);
    }
  }

  saved(): SavedLeases {
    return { leases: this.#named(this.#numbers.all()), extendedAtMs: this.#extendedAtMs };
  }

  get extendedAtMs(): number {
    return this.#extendedAtMs;
  }

  find(leaseId: LeaseId): SavedLease | undefined {
    return this.#leases.get(leaseId);
  }

  /** Returns a lease with its effective deadline, which takes the last extension of all leases into account. */
  status(leaseId: LeaseId): StoredLease | undefined {
    const lease = this.#leases.get(leaseId);
    return lease === undefined ? undefined : this.#statusOf(lease);
  }

  /** Returns up to `leasesMax` leases with numbers above `after`, in the order of their numbers. */
  page(after: LeaseId, leasesMax: number): readonly StoredLease[] {
    return this.#named(this.#numbers.above(after, leasesMax)).map((lease) => this.#statusOf(lease));
  }

  keyCount(leaseId: LeaseId): number {
    return this.#keyCounts.get(leaseId) ?? 0;
  }

  /** The lowest number from `first` on that no lease of this table has. @internal */
  firstFree(first: LeaseId): LeaseId {
    return this.#numbers.firstFree(first);
  }

  grant({ leaseId, firstNumber, ttlMs, logTimeMs, isOwnedByKey }: LeaseGrant): GrantOutcome {
    if (leaseId !== undefined && this.#leases.has(leaseId)) return { kind: "refused", reason: "leaseExists" };
    if (this.#leases.size >= limits.leasesMax) return { kind: "refused", reason: "tooManyLeases" };
    const number = leaseId ?? this.#numbers.firstFree(firstNumber);
    this.put({ leaseId: number, ttlMs, deadlineMs: logTimeMs + ttlMs, isOwnedByKey });
    return { kind: "granted", leaseId: number };
  }

  put(lease: SavedLease): void {
    if (!this.#leases.has(lease.leaseId)) this.#numbers.add(lease.leaseId);
    this.#leases.set(lease.leaseId, lease);
    this.#changed.add(lease.leaseId);
  }

  /** Removes a lease, and returns it if it existed. No key may be bound to it any more. */
  end(leaseId: LeaseId): SavedLease | undefined {
    const lease = this.#leases.get(leaseId);
    if (lease === undefined) return undefined;
    assert(this.keyCount(leaseId) === 0, "AL3: no key is bound to a lease that ends");
    this.#leases.delete(leaseId);
    this.#numbers.delete(leaseId);
    this.#changed.add(leaseId);
    return lease;
  }

  bind(leaseId: LeaseId): void {
    assert(this.#leases.has(leaseId), "AL3: keys are bound to existing leases");
    this.#keyCounts.set(leaseId, this.keyCount(leaseId) + 1);
  }

  unbind(leaseId: LeaseId): void {
    const count = this.keyCount(leaseId);
    assert(count > 0, "a key that is unbound was bound");
    if (count === 1) this.#keyCounts.delete(leaseId);
    else this.#keyCounts.set(leaseId, count - 1);
  }

  /** Gives the leases their full time to live again, and returns the ids of those that exist. */
  renew(leaseIds: readonly LeaseId[], logTimeMs: number): readonly LeaseId[] {
    return leaseIds.filter((leaseId) => {
      const lease = this.#leases.get(leaseId);
      if (lease !== undefined) this.put({ ...lease, deadlineMs: logTimeMs + lease.ttlMs });
      return lease !== undefined;
    });
  }

  /** Gives all leases their full time to live again, counted from this log time (AL2). */
  extendAll(logTimeMs: number): void {
    assert(logTimeMs >= this.#extendedAtMs, "log time never goes back");
    this.#extendedAtMs = logTimeMs;
  }

  /** Returns the leases that are due by this log time, in the order of their numbers. */
  dueBy(logTimeMs: number, leasesMax: number): readonly LeaseId[] {
    const due: LeaseId[] = [];
    for (const [leaseId, lease] of this.#leases) if (this.#deadlineOf(lease) <= logTimeMs) due.push(leaseId);
    return due.sort((left, right) => left - right).slice(0, leasesMax);
  }

  /** The numbers of leases that were granted, renewed or ended since the last call, in ascending order. */
  takeChanges(): readonly LeaseId[] {
    const changed = [...this.#changed].sort((left, right) => left - right);
    this.#changed.clear();
    return changed;
  }

  #deadlineOf({ deadlineMs, ttlMs }: SavedLease): number {
    return Math.max(deadlineMs, this.#extendedAtMs + ttlMs);
  }

  #statusOf(lease: SavedLease): StoredLease {
    return { leaseId: lease.leaseId, ttlMs: lease.ttlMs, deadlineMs: this.#deadlineOf(lease) };
  }

  #named(leaseIds: readonly LeaseId[]): SavedLease[] {
    return leaseIds.map((leaseId) => {
      const lease = this.#leases.get(leaseId);
      assert(lease !== undefined, "every number belongs to a lease");
      return lease;
    });
  }
}
