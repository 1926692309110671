import { decodeValueBlob, type KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX, WRITE_LEVEL_KEY, WRITE_LEVELS } from "@aspenjs/kv/internal";
import { entryAt, NEVER } from "@aspenjs/kv-rules/internal";
import type { SnapshotContents, ValueBlob } from "@aspenjs/ports";
import { protocolLimits, type BackupLease } from "@aspenjs/protocol";
import { encodeLeaseParts, KEYS_WITHOUT_BACKUP } from "@aspenjs/protocol/internal";
import { utf8ByteLength } from "@aspenjs/runtime/internal";

/** The system keys with which the state numbers and finds the leases of keys, below write level 7. */
const KEY_LEASES_PREFIX = `${SYSTEM_KEY_PREFIX}ttl/`;

/** Whether a backup includes this key. A restore sets the write level anew. */
export function isBackedUp(key: string): boolean {
  if (!key.startsWith(SYSTEM_KEY_PREFIX)) return true;
  return !KEYS_WITHOUT_BACKUP.includes(key) && key !== WRITE_LEVEL_KEY && !key.startsWith(KEY_LEASES_PREFIX);
}

/** The state of a backup apart from its entries. */
export interface BackupPosition extends Pick<SnapshotContents, "lastApplied" | "revision" | "logTimeMs"> {
  readonly leases: readonly BackupLease[];
}

/**
 * Groups the entries that a backup holds into pages that each fill one part.
 * @param entries all stored entries, in key order
 * @param onPage gets each page, which is never empty
 */
export function backUp(
  entries: Iterable<KeyValueEntry>,
  { lastApplied, revision, logTimeMs, leases: listed }: BackupPosition,
  writeLevel: number,
  onPage: (page: readonly KeyValueEntry[]) => void,
): SnapshotContents {
  const hasDeadlines = writeLevel >= WRITE_LEVELS.deadlines;
  const counts = { entryCount: 0, keyCount: 0, entryBytes: 0 };
  const blobs = new Map<string, ValueBlob>();
  const leases = [...listed];
  let page: KeyValueEntry[] = [];
  let pageEndBytes: number = protocolLimits.backupPartBytes;
  for (const stored of entries) {
    const entry = isBackedUp(stored.key) ? entryAt(stored, hasDeadlines ? logTimeMs : NEVER) : undefined;
    if (entry === undefined) continue;
    const { key, value, leaseId, expiry } = entry;
    // Below write level 7, an entry with an expiry has a lease too, and its row has only that.
    if (leaseId !== undefined && expiry !== undefined) {
      leases.push({ leaseId, ttlMs: expiry.ttlMs, isOwnedByKey: true });
    }
    const blob = decodeValueBlob(value);
    if (blob !== undefined) blobs.set(blob.hash, blob);
    counts.entryCount += 1;
    if (!key.startsWith(SYSTEM_KEY_PREFIX)) counts.keyCount += 1;
    counts.entryBytes += utf8ByteLength(key) + value.byteLength;
    if (page.push(entry) < protocolLimits.backupPartEntriesMax && counts.entryBytes < pageEndBytes) continue;
    onPage(page);
    page = [];
    pageEndBytes = counts.entryBytes + protocolLimits.backupPartBytes;
  }
  if (page.length > 0) onPage(page);
  const leaseParts = encodeLeaseParts(leases.sort((left, right) => left.leaseId - right.leaseId));
  const position = { lastApplied, revision, logTimeMs, hasDeadlines };
  return { ...position, ...counts, leaseCount: leases.length, leaseParts, blobs: [...blobs.values()] };
}
