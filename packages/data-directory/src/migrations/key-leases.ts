/**
 * A backup of format 1, as 0.8.0 and earlier releases write it, has the time to live of a key as a lease of its own, and
 * without a deadline. A restore gives such a key an expiry that counts from the restored moment.
 */
import type { KeyValueEntry, LeaseId } from "@aspenjs/kv";
import type { BackupLease } from "@aspenjs/protocol";

/** Replaces the entries that are bound to these leases. */
type UpdateBound = (leaseIds: Iterable<LeaseId>, rewrite: (entry: KeyValueEntry) => KeyValueEntry) => Promise<void>;

/** Moves the leases of single keys into their entries, and returns the other leases. */
export async function convertKeyLeases(
  leases: readonly BackupLease[],
  logTimeMs: number,
  updateBound: UpdateBound,
): Promise<readonly BackupLease[]> {
  const ttlsMs = new Map<LeaseId, number>();
  for (const { leaseId, ttlMs, isOwnedByKey } of leases) if (isOwnedByKey) ttlsMs.set(leaseId, ttlMs);
  await updateBound(ttlsMs.keys(), ({ leaseId, ...entry }) => {
    const ttlMs = ttlsMs.get(leaseId as LeaseId) as number;
    return { ...entry, expiry: { ttlMs, deadlineMs: logTimeMs + ttlMs } };
  });
  return leases.filter(({ isOwnedByKey }) => !isOwnedByKey);
}
