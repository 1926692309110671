import { compareKeys, decodeValueBlob } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { LeaseTable, MemoryTable } from "@aspenjs/kv-rules";
import type { SnapshotReader, ValueBlob } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import { encodeBackupEntries } from "@aspenjs/protocol/internal";
import { firstWhere, utf8ByteLength } from "@aspenjs/runtime/internal";
import { isBackedUp } from "../snapshots/backed-up-keys.ts";
import { readCanonicalState } from "../snapshots/canonical-state.ts";

/** Reads a snapshot of the memory backend, as backups need it. */
export function memorySnapshotReader(bytes: Uint8Array): SnapshotReader {
  const { entries: all, state } = readCanonicalState(bytes);
  const entries = [...all].filter(({ key }) => isBackedUp(key));
  const indexed = new LeaseTable(state.leases).expiry.page(new MemoryTable(all), 0, Number.MAX_SAFE_INTEGER);
  const leases = [...state.leases.leases, ...indexed.map((lease) => ({ ...lease, isOwnedByKey: true }))];
  leases.sort((left, right) => left.leaseId - right.leaseId);
  const blobs = new Map<string, ValueBlob>();
  for (const { value } of entries) {
    const blob = decodeValueBlob(value);
    if (blob !== undefined) blobs.set(blob.hash, blob);
  }
  return {
    contents: {
      lastApplied: state.lastApplied,
      revision: state.revision,
      logTimeMs: state.logTimeMs,
      entryCount: entries.length,
      keyCount: entries.filter(({ key }) => !key.startsWith(SYSTEM_KEY_PREFIX)).length,
      entryBytes: entries.reduce((sum, { key, value }) => sum + utf8ByteLength(key) + value.byteLength, 0),
      leases: leases.map(({ leaseId, ttlMs, isOwnedByKey }) => ({ leaseId, ttlMs, isOwnedByKey })),
      blobs: [...blobs.values()],
    },
    async entriesAfter(after) {
      const start = firstWhere(entries, ({ key }) => compareKeys(key, after) > 0);
      const candidates = entries.slice(start, start + protocolLimits.backupPartEntriesMax);
      let byteLength = 0;
      const last = candidates.findIndex(({ key, value }) => {
        byteLength += key.length + value.byteLength;
        return byteLength >= protocolLimits.backupPartBytes;
      });
      const page = last < 0 ? candidates : candidates.slice(0, last + 1);
      const lastKey = page.at(-1)?.key;
      return lastKey === undefined ? undefined : { part: encodeBackupEntries(page), lastKey };
    },
    close: () => Promise.resolve(),
  };
}
