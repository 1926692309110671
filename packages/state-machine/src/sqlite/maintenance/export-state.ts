/**
 * Writes the entries and leases of a state to a temporary file, for a backup. One pass verifies, counts and
 * encodes them. So damage shows before a backup begins, and a slow client does not keep the WAL from being emptied.
 */
import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import {
  decodeValueBlob,
  SYSTEM_KEY_PREFIX,
  type KeyValueEntry,
  type LeaseId,
  type SnapshotContents,
  type ValueBlob,
} from "@aspenjs/api";
import { utf8ByteLength } from "@aspenjs/api/internal";
import { ExpiryIndex } from "@aspenjs/kv-rules/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { encodeBackupEntries } from "@aspenjs/protocol/internal";
import { firstWhere } from "@aspenjs/runtime/internal";
import type { Database } from "better-sqlite3";
import { isBackedUp } from "../../snapshots/backed-up-keys.ts";
import { contentCrc } from "../database/checksums.ts";
import { EntryTable } from "../database/entry-table.ts";
import { assertIntact, formatOf, spaceOf } from "../database/state-schema.ts";
import { loadState } from "../database/state-tables.ts";
import { verifiedEntries } from "../database/verified-entries.ts";
import { FaultError } from "../sqlite-fault.ts";
import { assertRoom } from "./snapshot-tasks.ts";

/** A part in the file. It has the keys, or the ids of leases, from `first` to `last`. */
export interface ExportedPart<Name> {
  readonly first: Name;
  readonly last: Name;
  readonly offset: number;
  readonly byteLength: number;
  readonly crc: number;
}

export interface StateExport {
  readonly contents: SnapshotContents;
  /** As `encodeBackupEntries` writes them. */
  readonly entryParts: readonly ExportedPart<string>[];
  /** In JSON, because the reader makes pages of another size of them. */
  readonly leaseParts: readonly ExportedPart<LeaseId>[];
}

type Leases = SnapshotContents["leases"];

/**
 * @param database in a read transaction
 * @param descriptor of an empty file on the disk of the database
 * @param stop ends it when another thread sets the first number
 */
export async function exportState(database: Database, descriptor: number, stop: Int32Array): Promise<StateExport> {
  await assertRoom(spaceOf(database).usedBytes, 0, dirname(database.name));
  // This format has no checksums of the index.
  if (formatOf(database) === 3) assertIntact(database, "integrity_check");
  const { lastApplied, revision, logTimeMs, leases: saved } = loadState(database);
  let offset = 0;
  const append = <Name>(bytes: Uint8Array, first: Name | undefined, last: Name | undefined): ExportedPart<Name> => {
    if (Atomics.load(stop, 0) !== 0) throw new FaultError({ code: "closed", message: "the backup was cancelled" });
    writeFileSync(descriptor, bytes);
    const { byteLength } = bytes;
    offset += byteLength;
    return {
      first: first as Name,
      last: last as Name,
      offset: offset - byteLength,
      byteLength,
      crc: contentCrc(bytes),
    };
  };
  const counts = { entryCount: 0, keyCount: 0, entryBytes: 0, leaseCount: 0 };
  const blobs = new Map<string, ValueBlob>();
  const entryParts = Array.from(entryPagesOf(database), (page) => {
    for (const { key, value } of page) {
      counts.entryCount += 1;
      if (!key.startsWith(SYSTEM_KEY_PREFIX)) counts.keyCount += 1;
      counts.entryBytes += utf8ByteLength(key) + value.byteLength;
      const blob = decodeValueBlob(value);
      if (blob !== undefined) blobs.set(blob.hash, blob);
    }
    return append(encodeBackupEntries(page), page[0]?.key, page.at(-1)?.key);
  });
  const leases = saved.leases.map(({ leaseId, ttlMs, isOwnedByKey }) => ({ leaseId, ttlMs, isOwnedByKey }));
  const leaseParts = Array.from(allLeasePagesOf(database, leases), (page) => {
    counts.leaseCount += page.length;
    return append(Buffer.from(JSON.stringify(page)), page[0]?.leaseId, page.at(-1)?.leaseId);
  });
  const contents = { lastApplied, revision, logTimeMs, ...counts, leases, blobs: [...blobs.values()] };
  return { contents, entryParts, leaseParts };
}

/** Each has as many entries as one part of a backup holds. */
function* entryPagesOf(database: Database): Generator<readonly KeyValueEntry[]> {
  let [page, byteLength]: [KeyValueEntry[], number] = [[], 0];
  for (const entry of verifiedEntries(database)) {
    if (!isBackedUp(entry.key)) continue;
    page.push(entry);
    byteLength += entry.key.length + entry.value.byteLength;
    if (byteLength < protocolLimits.backupPartBytes && page.length < protocolLimits.backupPartEntriesMax) continue;
    yield page;
    [page, byteLength] = [[], 0];
  }
  if (page.length > 0) yield page;
}

/** The listed leases and those of the expiry index, by id. */
function* allLeasePagesOf(database: Database, listed: Leases): Generator<Leases> {
  const [table, limit] = [new EntryTable(database), protocolLimits.backupPartEntriesMax];
  for (let after = 0; ;) {
    const start = firstWhere(listed, ({ leaseId }) => leaseId > after);
    const indexed = new ExpiryIndex()
      .page(table, after, limit)
      .map(({ leaseId, ttlMs }) => ({ leaseId, ttlMs, isOwnedByKey: true }));
    const page = [...listed.slice(start, start + limit), ...indexed]
      .sort((left, right) => left.leaseId - right.leaseId)
      .slice(0, limit);
    const last = page.at(-1);
    if (last === undefined) return;
    yield page;
    after = last.leaseId;
  }
}
