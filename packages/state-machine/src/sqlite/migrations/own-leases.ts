/** Moves the expiry index, which formats 3 to 6 have among their entries, into the rows of its keys, and reads it back. */
import { compareKeys, type LeaseId, type StoredLease } from "@aspenjs/kv";
import { EXPIRY_INDEX, expiredByMsOf, leasesIn, NEVER } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";
import { CRC32_RANGE, expiryChecksum, PRIME } from "../database/checksums.ts";
import { ENTRIES_BY_INDEX } from "../database/entry-rows.ts";
import { EntryTable } from "../database/entry-table.ts";
import { KeyBlockWriter, type BlockChange } from "../database/entry-writer.ts";
import { formatOf, STATE_FORMAT } from "../database/state-schema.ts";
import { CorruptStateError } from "../sqlite-fault.ts";

/** A step ends at the first of these bounds, which keeps the WAL short. Each step rewrites most blocks of keys. */
const STEP_BYTES = 32 * 1_048_576;
const STEP_ENTRIES = 8_192;

/**
 * Moves the index in steps that each remove their part of it, so it may be interrupted and repeated. A row that did not
 * match its checksum still does not.
 * @returns how many keys have got their deadlines
 */
export function moveExpiryIndex(database: Database): number {
  // The row must agree with the index of leases. Otherwise a flipped bit there would give the deadline to another key.
  const select =
    `SELECT t.rowid, t.key, octet_length(t.key) + length(t.value) ${ENTRIES_BY_INDEX} ` +
    "WHERE i.lease_id = ? + 0 AND +t.lease_id = +i.lease_id AND +t.key = +i.key AND t.deadline_ms IS NULL";
  const find = database.prepare<[LeaseId], [number, string, number]>(select).raw();
  const checksum = `crc32 % ${CRC32_RANGE} + ${CRC32_RANGE} * ((crc32 / ${CRC32_RANGE} + ?) % ${PRIME})`;
  const update = database.prepare(
    `UPDATE entries SET ttl_ms = ?, deadline_ms = ?, crc32 = ${checksum} WHERE rowid = ?`,
  );
  const remove = database.prepare("DELETE FROM entries WHERE key = ?");
  let keyCount = 0;
  const step = database.transaction((): boolean => {
    const index = [
      ...new EntryTable(database).entriesIn(EXPIRY_INDEX, { reverse: false, keysOnly: false }, STEP_ENTRIES),
    ];
    const changes: BlockChange[] = [];
    let stepBytes = 0;
    for (const entry of index) {
      if (stepBytes >= STEP_BYTES) break;
      for (const lease of leasesIn(entry)) {
        const [rowId, key, byteLength = 0] = find.get(lease.leaseId) ?? [];
        if (key === undefined) throw new CorruptStateError("a time to live in the expiry index has no key");
        update.run(lease.ttlMs, lease.deadlineMs, expiryChecksum(lease), rowId);
        changes.push({ key, sign: 0, deadlineMs: lease.deadlineMs });
        stepBytes += byteLength;
        keyCount += 1;
      }
      remove.run(entry.key);
      changes.push({ key: entry.key, sign: -1, deadlineMs: Infinity });
    }
    new KeyBlockWriter(database).update(changes.sort((left, right) => compareKeys(left.key, right.key)));
    return index.length > 0;
  });
  while (step()) database.pragma("wal_checkpoint(PASSIVE)");
  return keyCount;
}

export function hasExpiryIndex(database: Database): boolean {
  const select = database.prepare("SELECT 1 FROM entries WHERE key >= ? AND key < ?");
  return select.get(EXPIRY_INDEX.lower, EXPIRY_INDEX.upper) !== undefined;
}

/** Returns the leases of the keys' times to live that the file has in its rows, or `undefined` from write level 7 on. */
export function ownLeasesIn(database: Database): readonly StoredLease[] | undefined {
  if (formatOf(database) < STATE_FORMAT) return [];
  if (expiredByMsOf(new EntryTable(database), 0) !== NEVER) return undefined;
  const columns = "lease_id AS leaseId, ttl_ms AS ttlMs, deadline_ms AS deadlineMs";
  return database.prepare<[], StoredLease>(`SELECT ${columns} FROM entries WHERE deadline_ms IS NOT NULL`).all();
}
