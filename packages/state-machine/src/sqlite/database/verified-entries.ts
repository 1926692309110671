/** Reads and verifies all entries of a file, for snapshots, backups and checksums. */
import { compareKeys, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import type { Database } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { matchesEntryChecksum, plainBytes } from "./checksums.ts";
import { JOINED_VALUE_BYTES_MAX, joinedColumns, readJoined, type Joined } from "./joined-columns.ts";
import { ABOVE_ALL_KEYS, damagedIndex, hashOf, KeyBlocks, type KeyBlock, type UpperBound } from "./key-blocks.ts";
import { formatOf, STATE_FORMAT } from "./state-schema.ts";

const PAGE_ROWS = 512;
const CELLS = ["t.key", "t.create_revision", "t.mod_revision", "t.version", "t.lease_id", "t.crc32", "length(t.value)"];
/**
 * Reads one page of entries. It leaves out a row whose key differs between the index and the table, so that the final
 * count of rows reveals the damage.
 */
const PAGE_SQL =
  `SELECT ${joinedColumns(CELLS)}, ` +
  `CAST(group_concat(t.value, '') FILTER (WHERE length(t.value) <= ${JOINED_VALUE_BYTES_MAX}) AS BLOB) ` +
  "FROM entries AS i CROSS JOIN entries AS t NOT INDEXED ON t.rowid = i.rowid " +
  "WHERE i.key >= ? AND i.key < ? AND +i.key = +t.key AND typeof(t.value) = 'blob'";
const PAGE_END_SQL = `SELECT key FROM entries WHERE key >= ? ORDER BY key LIMIT 1 OFFSET ${PAGE_ROWS}`;

type Columns = [string[], number[], number[], number[], (number | null)[], number[], number[]];

interface Selection {
  /**
   * Tells which keys have a newer entry in a memtable. Their stored entries are not used, so they may be damaged (MM3).
   */
  readonly isReplaced?: (key: string) => boolean;
}

/**
 * Yields every entry, system keys included, in key order. Each has passed its checksum. Only a complete iteration
 * proves that none is missing, and that the table has no other rows. The connection must not see a later commit
 * meanwhile.
 * @throws DamagedEntryError, SqliteError
 */
export function* verifiedEntries(database: Database, { isReplaced }: Selection = {}): Generator<KeyValueEntry> {
  const format = formatOf(database);
  const revision = database.prepare<[], Revision>("SELECT revision FROM applied").pluck().get() ?? 0;
  const audit = format === STATE_FORMAT ? new BlockAudit(new KeyBlocks(database, revision)) : undefined;
  const largeValue = database.prepare<[string]>("SELECT value FROM entries WHERE key = ?").pluck();
  let lastKey = "";
  let rowCount = 0;
  for (const [columns, values] of pagesOf(database)) {
    const [keys, createRevisions, modRevisions, versions, leaseIds, checksums, lengths] = columns as Columns;
    for (let at = 0, start = 0; at < keys.length; at += 1) {
      const key = keys[at] as string;
      const length = lengths[at] as number;
      const leaseId = leaseIds[at] ?? null;
      if (typeof key !== "string" || compareKeys(lastKey, key) >= 0) throw damagedIndex();
      const isJoined = length <= JOINED_VALUE_BYTES_MAX;
      const unbound = {
        key,
        value: isJoined ? values.subarray(start, start + length) : plainBytes(largeValue.get(key)),
        createRevision: createRevisions[at] as number,
        modRevision: modRevisions[at] as number,
        version: versions[at] as number,
      };
      const entry = leaseId === null ? unbound : { ...unbound, leaseId };
      const isIntact = hasValidNumbers(entry, revision) && matchesEntryChecksum(entry, format, checksums[at] as number);
      if (!isIntact && isReplaced?.(key) !== true) {
        throw new DamagedEntryError(`the entry at revision ${entry.modRevision} does not match its checksum`);
      }
      audit?.note(key);
      if (isJoined) start += length;
      lastKey = key;
      yield entry;
    }
    rowCount += keys.length;
  }
  audit?.end();
  if (database.prepare("SELECT count(*) FROM entries NOT INDEXED").pluck().get() !== rowCount) throw damagedIndex();
}

/** Checks that the index of leases names exactly the rows that have a lease. @throws DamagedEntryError, SqliteError */
export function verifyLeaseIndex(database: Database): void {
  const indexed = "entries AS i INDEXED BY entries_by_lease";
  const sql =
    `SELECT (SELECT count(*) FROM ${indexed} WHERE lease_id IS NOT NULL), count(*), ` +
    `total(EXISTS (SELECT 1 FROM ${indexed} WHERE i.lease_id = t.lease_id AND i.key = t.key AND i.rowid = t.rowid)) ` +
    "FROM entries AS t NOT INDEXED WHERE t.lease_id IS NOT NULL";
  if (new Set(database.prepare<[], number[]>(sql).raw().get()).size !== 1) throw damagedIndex();
}

function* pagesOf(database: Database): Generator<ReturnType<typeof readJoined>> {
  const pageEnd = database.prepare<[string], string>(PAGE_END_SQL).pluck();
  const page = database.prepare<[string, UpperBound], Joined>(PAGE_SQL).raw();
  for (let lower: string | undefined = ""; lower !== undefined;) {
    const upper: string | undefined = pageEnd.get(lower);
    if (upper !== undefined && (typeof upper !== "string" || compareKeys(lower, upper) >= 0)) throw damagedIndex();
    yield readJoined(page, lower, upper ?? ABOVE_ALL_KEYS);
    lower = upper;
  }
}

/**
 * Whether the entry's numbers are positive integers, and its revision is not after `last`, the revision of the file. A
 * later revision shows that SQLite has lost a part of the WAL.
 */
function hasValidNumbers(
  { createRevision, modRevision, version, leaseId = 1 }: KeyValueEntry,
  last: Revision,
): boolean {
  const areCounts = isCount(createRevision) && isCount(modRevision) && isCount(version) && isCount(leaseId);
  // Revision 1 is always accepted, because the system entry for the write level has it even in a store at revision 0.
  return areCounts && modRevision <= Math.max(1, last);
}

function isCount(number: number): boolean {
  return Number.isSafeInteger(number) && number > 0;
}

/** Takes all keys of a file in order, and compares them with the counts and hash sums in the table `key_blocks`. */
class BlockAudit {
  readonly #blocks: KeyBlocks;
  #block: KeyBlock;
  #keyCount = 0;
  #keySum = 0;

  constructor(blocks: KeyBlocks) {
    this.#blocks = blocks;
    this.#block = blocks.at("");
  }

  note(key: string): void {
    while (this.#block.upper !== undefined && compareKeys(key, this.#block.upper) >= 0) this.#endBlock();
    this.#keyCount += 1;
    this.#keySum = (this.#keySum + hashOf(key)) | 0;
  }

  end(): void {
    while (this.#block.upper !== undefined) this.#endBlock();
    this.#endBlock();
  }

  #endBlock(): void {
    const { upper, keyCount, keySum } = this.#block;
    if (keyCount !== this.#keyCount || keySum !== this.#keySum) throw damagedIndex();
    this.#keyCount = 0;
    this.#keySum = 0;
    if (upper !== undefined) this.#block = this.#blocks.at(upper);
  }
}
