import { limits, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import type { SavedLease } from "@aspenjs/kv-rules";
import { boundLeaseOf } from "@aspenjs/kv-rules/internal";

/**
 * Checks that every bound key has an existing lease (AL3), and that a key's own lease has exactly one key (AL4).
 * Returns the problem, or `undefined`. A damaged state is refused when it is read, because the contradiction would
 * otherwise stop the state machine in the middle of a batch.
 */
export function leaseBindingProblem(
  leases: readonly SavedLease[],
  keyCounts: Iterable<readonly [LeaseId, number]>,
): string | undefined {
  const unclaimed = new Map(keyCounts);
  for (const { leaseId, isOwnedByKey } of leases) {
    const keyCount = unclaimed.get(leaseId) ?? 0;
    unclaimed.delete(leaseId);
    if (isOwnedByKey && keyCount !== 1) return `lease ${leaseId} belongs to one key, but ${keyCount} are bound to it`;
    if (keyCount > limits.changedKeysMax) return `${keyCount} keys are bound to lease ${leaseId}`;
  }
  const [stray] = unclaimed.keys();
  return stray === undefined ? undefined : `a key is bound to lease ${stray}, which does not exist`;
}

/** Checks that the leases and the keys of a state in memory agree. Returns the problem, or `undefined`. */
export function entryBindingProblem(
  leases: readonly SavedLease[],
  entries: readonly KeyValueEntry[],
): string | undefined {
  const counts = new Map<LeaseId, number>();
  for (const leaseId of entries.map(boundLeaseOf)) {
    if (leaseId !== undefined) counts.set(leaseId, (counts.get(leaseId) ?? 0) + 1);
  }
  return leaseBindingProblem(leases, counts);
}
