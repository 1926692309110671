import { limits, type LeaseId } from "@aspenjs/kv";
import type { BackupLease } from "@aspenjs/protocol";

/** The leases to which keys are bound, each with the number of its keys. */
export type LeaseKeyCounts = readonly (readonly [LeaseId, number])[];

/** The leases may grow by this many, besides doubling, before those that have ended are forgotten. */
const SLACK = 1_000_000;

/**
 * Works out the leases of a restored state. A file of changes has the leases of the keys that it sets, but does not say
 * when a lease ends. So the rule is that a lease exists for as long as it has keys. A lease that had none in the full
 * backup stays too, until a change binds a key to it.
 */
export class RestoredLeases {
  #known: Map<LeaseId, BackupLease>;
  readonly #unused: Map<LeaseId, BackupLease>;
  #sizeMax: number;

  constructor(ofBackup: readonly BackupLease[], keyCounts: LeaseKeyCounts) {
    this.#known = new Map(ofBackup.map((lease) => [lease.leaseId, lease]));
    this.#unused = new Map(this.#known);
    for (const [leaseId] of keyCounts) this.#unused.delete(leaseId);
    this.#sizeMax = 2 * ofBackup.length + SLACK;
  }

  /** Whether so many leases have piled up that `settle` is due. */
  get isCrowded(): boolean {
    return this.#known.size > this.#sizeMax;
  }

  add(leases: readonly BackupLease[]): void {
    for (const lease of leases) {
      this.#known.set(lease.leaseId, lease);
      this.#unused.delete(lease.leaseId);
    }
  }

  /** A lease is unknown if it had ended before the writer read the change. It then gets the shortest time to live. */
  ttlMsOf(leaseId: LeaseId | undefined): number {
    return (leaseId === undefined ? undefined : this.#known.get(leaseId)?.ttlMs) ?? limits.leaseTtlMsMin;
  }

  /** Forgets the leases that have ended, and returns the others in the order of their ids. */
  settle(keyCounts: LeaseKeyCounts): readonly BackupLease[] {
    const settled = new Map(this.#unused);
    const isGranted = ([leaseId]: LeaseKeyCounts[number]): boolean => this.#known.get(leaseId)?.isOwnedByKey !== true;
    // An unknown lease may be that of a lock, so it stays a lease, unless the state has no room for all of them.
    const hasRoom = settled.size + keyCounts.filter(isGranted).length <= limits.leasesMax;
    for (const [leaseId, keyCount] of keyCounts) {
      const isOwnedByKey = keyCount === 1 && (this.#known.get(leaseId)?.isOwnedByKey ?? !hasRoom);
      settled.set(leaseId, { leaseId, ttlMs: this.ttlMsOf(leaseId), isOwnedByKey });
    }
    this.#known = settled;
    this.#sizeMax = 2 * settled.size + SLACK;
    return [...settled.values()].sort((left, right) => left.leaseId - right.leaseId);
  }
}
