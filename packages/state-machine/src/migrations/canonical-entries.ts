/**
 * Below write level 7, a replica may be compared with one of 0.8.0, or send it a snapshot. So its canonical entries then
 * include the expiry index, which that release stores. From level 7 on, they leave out the leases that keys once had.
 */
import { DecodeError } from "@aspenjs/codec";
import { limits, type KeyValueEntry, type StoredLease } from "@aspenjs/kv";
import { expiredByMsOf, IndexReader, NEVER, withExpiryIndex, withoutOwnLease } from "@aspenjs/kv-rules/internal";
import { equalBytes } from "@aspenjs/runtime/internal";

/** @param ownLeases the leases of the keys' times to live, or `undefined` from write level 7 on */
export function canonicalEntries(
  entries: Iterable<KeyValueEntry>,
  ownLeases: readonly StoredLease[] | undefined,
): Iterable<KeyValueEntry> {
  return ownLeases === undefined ? Iterator.from(entries).map(withoutOwnLease) : withExpiryIndex(entries, ownLeases);
}

/** As `canonicalEntries`, for a state that fits into memory. */
export function canonicalEntriesOf(entries: readonly KeyValueEntry[]): Iterable<KeyValueEntry> {
  if (expiredByMsOf({ get: (key) => entries.find((entry) => entry.key === key) }, 0) !== NEVER) {
    return canonicalEntries(entries, undefined);
  }
  const leases = entries.flatMap(({ leaseId, expiry }) => (leaseId && expiry ? { leaseId, ...expiry } : []));
  return canonicalEntries(entries, leases);
}

/** Undoes `canonicalEntries`. @throws DecodeError */
export function storedEntriesOf(canonical: readonly KeyValueEntry[]): readonly KeyValueEntry[] {
  const reader = new IndexReader();
  const entries = canonical.flatMap((entry) => reader.resolve(entry) ?? []);
  const again = [...canonicalEntriesOf(entries)];
  const numbersOf = ({ createRevision, modRevision, version, leaseId, expiry }: KeyValueEntry): string =>
    [createRevision, modRevision, version, leaseId, leaseId ?? expiry?.ttlMs].join();
  const isSame = (entry: KeyValueEntry, at: number): boolean => {
    const [given, ttlMs] = [canonical[at], entry.expiry?.ttlMs ?? limits.leaseTtlMsMin];
    if (ttlMs < limits.leaseTtlMsMin || ttlMs > limits.leaseTtlMsMax || entry.key !== given?.key) return false;
    return entry === given || (numbersOf(entry) === numbersOf(given) && equalBytes(entry.value, given.value));
  };
  if (again.length === canonical.length && again.every(isSame)) return entries;
  throw new DecodeError("the keys with a time to live do not match the expiry index");
}
