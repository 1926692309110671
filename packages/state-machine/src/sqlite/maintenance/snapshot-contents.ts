/** What the file of a snapshot holds, as backups need it. Runs on a thread, which opens the file for each call. */
import { decodeValueBlob, type KeyValueEntry, type SnapshotContents, type ValueBlob } from "@aspenjs/api";
import { VALUE_BLOB_START } from "@aspenjs/api/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { encodeBackupEntries, KEYS_WITHOUT_BACKUP } from "@aspenjs/protocol/internal";
import type { Database } from "better-sqlite3";
import { EntryTable } from "../database/entry-table.ts";
import { openFinished } from "../database/open-database.ts";
import { plainBytes } from "../database/checksums.ts";
import { withDatabase } from "../database/state-files.ts";
import { loadState } from "../database/state-tables.ts";

export interface EntryPage {
  /** As `encodeBackupEntries` writes them. */
  readonly part: Uint8Array;
  readonly lastKey: string;
}

const REFERENCE_BYTES_MAX = 256;
const BACKED_UP = `key NOT IN (${KEYS_WITHOUT_BACKUP.map(() => "?").join(", ")})`;

export function snapshotContents(path: string): SnapshotContents {
  return withDatabase(openFinished(path), (database) => {
    const { lastApplied, revision, logTimeMs, leases } = loadState(database);
    const [entryCount = 0, keyCount = 0, entryBytes = 0] =
      database
        .prepare<string[], [number, number | null, number | null]>(
          `SELECT count(*), sum(key >= char(1)), sum(length(CAST(key AS BLOB)) + length(value)) FROM entries WHERE ${BACKED_UP}`,
        )
        .raw()
        .get(...KEYS_WITHOUT_BACKUP)
        ?.map(Number) ?? [];
    return {
      ...{ lastApplied, revision, logTimeMs, entryCount, keyCount, entryBytes },
      leases: leases.leases.map(({ leaseId, ttlMs, isOwnedByKey }) => ({ leaseId, ttlMs, isOwnedByKey })),
      blobs: namedBlobs(database),
    };
  });
}

/** The entries after a key: as many as one part of a backup holds. `undefined` if there are none. */
export function entryPageAfter(path: string, key: string): EntryPage | undefined {
  return withDatabase(openFinished(path), (database) => {
    // The smallest key above another one has one more U+0000. The empty text is below all keys.
    const bounds = { lower: key === "" ? "" : `${key}\u0000`, upper: undefined };
    const order = { reverse: false, keysOnly: false };
    const page: KeyValueEntry[] = [];
    let byteLength = 0;
    for (const entry of new EntryTable(database).entriesIn(bounds, order, Number.MAX_SAFE_INTEGER)) {
      if (KEYS_WITHOUT_BACKUP.includes(entry.key)) continue;
      page.push(entry);
      byteLength += entry.key.length + entry.value.byteLength;
      if (byteLength >= protocolLimits.backupPartBytes || page.length >= protocolLimits.backupPartEntriesMax) break;
    }
    const lastKey = page.at(-1)?.key;
    return lastKey === undefined ? undefined : { part: encodeBackupEntries(page), lastKey };
  });
}

function namedBlobs(database: Database): readonly ValueBlob[] {
  const references = database
    .prepare<[number, number, Uint8Array], Buffer>(
      "SELECT DISTINCT value FROM entries WHERE length(value) <= ? AND substr(value, 1, ?) = ?",
    )
    .pluck()
    .iterate(REFERENCE_BYTES_MAX, VALUE_BLOB_START.byteLength, VALUE_BLOB_START);
  const blobs = new Map<string, ValueBlob>();
  for (const value of references) {
    const blob = decodeValueBlob(plainBytes(value));
    if (blob !== undefined) blobs.set(blob.hash, blob);
  }
  return [...blobs.values()];
}
