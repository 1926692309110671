/** Reads and verifies all entries of a file, for snapshots, backups and checksums. */
import { compareKeys, type KeyValueEntry, type Revision } from "@aspenjs/kv";
import { deadlineOf } from "@aspenjs/kv-rules/internal";
import type { Database } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { matchesEntryChecksum, plainBytes } from "./checksums.ts";
import type { EntryRow } from "./entry-rows.ts";
import { entryIn, hasNumbers } from "./entry-table.ts";
import { JOINED_VALUE_BYTES_MAX, joinedColumns, readJoined, type Joined } from "./joined-columns.ts";
import { ABOVE_ALL_KEYS, damagedIndex, hashOf, KeyBlocks, type KeyBlock, type UpperBound } from "./key-blocks.ts";
import { expiryCells, formatOf, VERIFIED_FORMAT, type StateFormat } from "./state-schema.ts";

const PAGE_ROWS = 512;
const CELLS = ["t.key", "t.create_revision", "t.mod_revision", "t.version", "t.lease_id", "t.crc32", "length(t.value)"];
/**
 * Reads one page of entries. It leaves out a row whose key differs between the index and the table, so that the final
 * count of rows reveals the damage.
 */
const pageSql = (format: StateFormat): string =>
  `SELECT ${joinedColumns([...CELLS, ...expiryCells(format)])}, ` +
  `CAST(group_concat(t.value, '') FILTER (WHERE length(t.value) <= ${JOINED_VALUE_BYTES_MAX}) AS BLOB) ` +
  "FROM entries AS i CROSS JOIN entries AS t NOT INDEXED ON t.rowid = i.rowid " +
  "WHERE i.key >= ? AND i.key < ? AND +i.key = +t.key AND typeof(t.value) = 'blob'";
const PAGE_END_SQL = `SELECT key FROM entries WHERE key >= ? ORDER BY key LIMIT 1 OFFSET ${PAGE_ROWS}`;

type Nullable = (number | null)[];
type Columns = [string[], number[], number[], number[], Nullable, number[], number[], Nullable, Nullable];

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
  const audit = format >= VERIFIED_FORMAT ? new BlockAudit(new KeyBlocks(database, revision)) : undefined;
  const largeValue = database.prepare<[string]>("SELECT value FROM entries WHERE key = ?").pluck();
  let lastKey = "";
  let rowCount = 0;
  for (const [columns, values] of pagesOf(database)) {
    const [keys, createRevisions, modRevisions, versions, leaseIds, checksums, lengths, ttls, deadlines] =
      columns as Columns;
    for (let at = 0, start = 0; at < keys.length; at += 1) {
      const key = keys[at] as string;
      const length = lengths[at] as number;
      if (typeof key !== "string" || compareKeys(lastKey, key) >= 0) throw damagedIndex();
      const isJoined = length <= JOINED_VALUE_BYTES_MAX;
      const value = isJoined ? values.subarray(start, start + length) : plainBytes(largeValue.get(key));
      const row = [
        key,
        createRevisions[at],
        modRevisions[at],
        versions[at],
        leaseIds[at],
        0,
        value,
        ttls[at],
        deadlines[at],
      ];
      const entry = entryIn(row as EntryRow, value);
      // A revision after that of the file shows that SQLite has lost a part of the WAL. Revision 1 is always accepted,
      // because the system entry for the write level has it even in a store at revision 0.
      const isValid = hasNumbers(entry) && entry.modRevision <= Math.max(1, revision);
      const isIntact = isValid && matchesEntryChecksum(entry, format, checksums[at] as number);
      if (!isIntact && isReplaced?.(key) !== true) {
        throw new DamagedEntryError(`the entry at revision ${entry.modRevision} does not match its checksum`);
      }
      audit?.note(key, isIntact ? deadlineOf(entry) : undefined);
      if (isJoined) start += length;
      lastKey = key;
      yield entry;
    }
    rowCount += keys.length;
  }
  audit?.end();
  if (database.prepare("SELECT count(*) FROM entries NOT INDEXED").pluck().get() !== rowCount) throw damagedIndex();
}

/** Checks that the indexes of leases and deadlines name exactly the rows that have one. @throws DamagedEntryError, SqliteError */
export function verifyIndexes(database: Database): void {
  const indexes = [
    ["entries_by_lease", "lease_id", "key"],
    ["entries_by_deadline", "deadline_ms", "lease_id"],
  ] as const;
  for (const [index, first, second] of indexes) {
    const indexed = `entries AS i INDEXED BY ${index}`;
    const isSame = `i.${first} = t.${first} AND i.${second} IS t.${second} AND i.rowid = t.rowid`;
    const sql =
      `SELECT (SELECT count(*) FROM ${indexed} WHERE ${first} IS NOT NULL), count(*), ` +
      `total(EXISTS (SELECT 1 FROM ${indexed} WHERE ${isSame})) FROM entries AS t NOT INDEXED WHERE t.${first} IS NOT NULL`;
    if (new Set(database.prepare<[], number[]>(sql).raw().get()).size !== 1) throw damagedIndex();
  }
}

function* pagesOf(database: Database): Generator<ReturnType<typeof readJoined>> {
  const pageEnd = database.prepare<[string], string>(PAGE_END_SQL).pluck();
  const page = database.prepare<[string, UpperBound], Joined>(pageSql(formatOf(database))).raw();
  for (let lower: string | undefined = ""; lower !== undefined;) {
    const upper: string | undefined = pageEnd.get(lower);
    if (upper !== undefined && (typeof upper !== "string" || compareKeys(lower, upper) >= 0)) throw damagedIndex();
    yield readJoined(page, lower, upper ?? ABOVE_ALL_KEYS);
    lower = upper;
  }
}

/** Takes all keys of a file in order, and compares them with the counts, hash sums and deadlines in the table `key_blocks`. */
class BlockAudit {
  readonly #blocks: KeyBlocks;
  #block: KeyBlock;
  #deadlines: Float64Array | undefined;
  #keyCount = 0;
  #keySum = 0;

  constructor(blocks: KeyBlocks) {
    this.#blocks = blocks;
    this.#block = blocks.at("");
  }

  note(key: string, deadlineMs: number | undefined): void {
    while (this.#block.upper !== undefined && compareKeys(key, this.#block.upper) >= 0) this.#endBlock();
    this.#deadlines ??= this.#blocks.deadlinesOf(this.#block);
    if (deadlineMs !== undefined && deadlineMs !== this.#deadlines[this.#keyCount]) throw damagedIndex();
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
    this.#deadlines = undefined;
    if (upper !== undefined) this.#block = this.#blocks.at(upper);
  }
}
