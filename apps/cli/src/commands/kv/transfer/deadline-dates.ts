import type { KeyValueEntry, LeaseId, ReadConsistency } from "@aspenjs/kv";
import type { CheckedStore } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";

/** The most requests for leases that an export sends in parallel. */
const LOOK_UPS_MAX = 64;

type Lifetime = Pick<KeyValueEntry, "key" | "leaseId" | "expiry">;

/** A key, and when it expires. */
interface DatedKey {
  readonly key: string;
  readonly expiresAt?: number;
}

/**
 * Turns the deadlines of keys, which are log times, into dates by the cluster's clocks. It measures the difference
 * once, so keys with the same deadline get the same date.
 */
export class DeadlineDates {
  readonly #store: CheckedStore;
  readonly #consistency: ReadConsistency;
  #offsetMs: Promise<number> | undefined;
  /** The ids of leases that a program has granted, as opposed to those that stand for a key's time to live. */
  readonly #granted = new Set<LeaseId>();

  constructor(store: CheckedStore, consistency: ReadConsistency) {
    this.#store = store;
    this.#consistency = consistency;
  }

  /** Returns each key with its date, or `undefined` in its place if it is bound to a granted lease (IJ7). */
  async headsOf(entries: readonly Lifetime[]): Promise<readonly (DatedKey | undefined)[]> {
    const heads = [];
    for (let start = 0; start < entries.length; start += LOOK_UPS_MAX) {
      const some = entries.slice(start, start + LOOK_UPS_MAX);
      heads.push(...(await Promise.all(some.map((entry) => this.#headOf(entry)))));
    }
    return heads;
  }

  /** Returns when the key expires, in milliseconds since 1970, or `undefined` if it has no time to live. */
  async of({ key, expiry }: Pick<KeyValueEntry, "key" | "expiry">): Promise<number | undefined> {
    return expiry && Math.round(expiry.deadlineMs + (await (this.#offsetMs ??= this.#measureOffsetMs(key))));
  }

  /**
   * Returns the cluster's date, which only the leader knows. An export that is `stale`, or that `--endpoint` ties to a
   * follower, must work without the leader, so it uses the local clock.
   */
  async nowMs(): Promise<number> {
    try {
      return (this.#consistency === "stale" ? undefined : await this.#store.clusterTime?.()) ?? Date.now();
    } catch (error) {
      if (!AspenError.isCode(error, "not_leader")) throw error;
      return Date.now();
    }
  }

  async #headOf(entry: Lifetime): Promise<DatedKey | undefined> {
    const { key, leaseId } = entry;
    if (leaseId !== undefined && entry.expiry === undefined) return this.#leasedHeadOf(key, leaseId);
    const expiresAt = await this.of(entry);
    return expiresAt === undefined ? { key } : { key, expiresAt };
  }

  /** Below write level 7, a key with a time to live has a lease too. It gets the date at which that ends. */
  async #leasedHeadOf(key: string, leaseId: LeaseId): Promise<DatedKey | undefined> {
    const consistency = this.#consistency;
    if (this.#granted.has(leaseId) || (await this.#isGranted(leaseId))) return void this.#granted.add(leaseId);
    const { lease, keyCount } = await this.#store.getLease({ leaseId, consistency });
    if (keyCount > 1) return void this.#granted.add(leaseId);
    if (lease !== undefined) return { key, expiresAt: Math.round((await this.nowMs()) + lease.remainingMs) };
    // The lease is gone since the scan, because the key was rewritten or deleted, or the upgrade has finished.
    const { entry } = await this.#store.get({ key, consistency, omitLargeValues: true });
    const hasLifetime = entry !== undefined && (entry.expiry ?? entry.leaseId) !== undefined;
    // Without a lifetime now, the exported value could be that of a granted lease, and must not become eternal.
    return hasLifetime && entry.leaseId !== leaseId ? this.#headOf(entry) : undefined;
  }

  /**
   * A node whose answers have a log time lists only granted leases. An older one lists all, and does not
   * tell them apart. If the ticket may not list leases, the lease counts as granted.
   */
  async #isGranted(leaseId: LeaseId): Promise<boolean> {
    try {
      const page = await this.#store.listLeases({ after: leaseId - 1, limit: 1, consistency: this.#consistency });
      return page.logTimeMs !== undefined && page.leases[0]?.leaseId === leaseId;
    } catch (error) {
      if (!AspenError.isCode(error, "forbidden")) throw error;
      return true;
    }
  }

  /** Reads a key for the current log time, because all pages of an export have the log time of the first. */
  async #measureOffsetMs(key: string): Promise<number> {
    // The client keeps the cluster's date for a second, so after this call the second one needs no request.
    await this.nowMs();
    const request = { key, consistency: this.#consistency, omitLargeValues: true };
    const { logTimeMs, lagMs = 0 } = await this.#store.get(request);
    assert(logTimeMs !== undefined, "a store that returns deadlines labels its reads with the log time");
    return (await this.nowMs()) - (logTimeMs + lagMs);
  }
}
