import { limits, type KeyExpiry, type LeaseId } from "@aspenjs/kv";
import { setAll, type KeyValueStoreSubject } from "../key-value-store-subject.ts";

/** The lowest lease id that the cases choose themselves. It is above the ids that the log and other programs use. */
const LOWEST = 2 ** 52;

/** A time to live that is longer than any case takes. Cases that let leases expire use shorter times. */
export const LONG_TTL_MS = 600_000;

/** Consecutive lease ids that are not in use, followed by as many free ones. */
export async function freshLeaseIds({ store }: KeyValueStoreSubject, count: number): Promise<LeaseId[]> {
  // The log assigns each id once, so ids derived from it are new in every run.
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: LONG_TTL_MS });
  await store.write({ kind: "leaseRevoke", leaseId });
  const first = LOWEST + (leaseId % 2 ** 40) * 2 * count;
  return Array.from({ length: count }, (_, item) => Math.min(first + item, limits.leaseIdMax));
}

export async function grant({ store }: KeyValueStoreSubject, ttlMs = LONG_TTL_MS): Promise<LeaseId> {
  return (await store.write({ kind: "leaseGrant", ttlMs })).leaseId;
}

export async function revoke({ store }: KeyValueStoreSubject, ...leaseIds: readonly LeaseId[]): Promise<void> {
  for (const leaseId of leaseIds) await store.write({ kind: "leaseRevoke", leaseId });
}

/** The keys that are bound to the lease; `undefined` when there is no such lease. */
export async function boundKeys(
  { store }: KeyValueStoreSubject,
  leaseId: LeaseId | undefined,
): Promise<readonly string[] | undefined> {
  if (leaseId === undefined) return undefined;
  const { lease, keys } = await store.getLease({ leaseId, keysLimit: 100 });
  return lease === undefined ? undefined : keys;
}

export async function expiryOf({ store }: KeyValueStoreSubject, key: string): Promise<KeyExpiry | undefined> {
  return (await store.get({ key })).entry?.expiry;
}

/** Overwrites and deletes expired keys. The store would otherwise delete them later, in a revision amid the next case. */
export async function removeExpired(subject: KeyValueStoreSubject, keys: readonly string[]): Promise<void> {
  await setAll(subject, keys);
  await subject.store.write({ kind: "deleteMulti", keys });
}

/** The lease that the key is bound to. */
export async function leaseOf({ store }: KeyValueStoreSubject, key: string): Promise<LeaseId | undefined> {
  return (await store.get({ key })).entry?.leaseId;
}
