import type { KeyDeadline, KeyValueEntry, LeaseId, Revision } from "@aspenjs/kv";
import type { EntryOrder, KeyBounds } from "@aspenjs/kv-rules";
import { EXPIRY_INDEX } from "@aspenjs/kv-rules/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { Database, Statement } from "better-sqlite3";
import { CorruptStateError, DamagedEntryError } from "../sqlite-fault.ts";
import { correctValue, CRC32_RANGE, matchesEntryChecksum, numbersChecksum, plainBytes } from "./checksums.ts";
import { ENTRIES_BY_INDEX, EntryRows, type EntryRow } from "./entry-rows.ts";
import { ABOVE_ALL_KEYS, damagedIndex, KeyBlocks, type UpperBound } from "./key-blocks.ts";
import { expiryCells, formatOf, STATE_FORMAT, VERIFIED_FORMAT, type StateFormat } from "./state-schema.ts";
import { StoredDeadlines } from "./stored-deadlines.ts";

type Scan = Statement<[string, UpperBound, number], EntryRow>;

interface ScanOrder extends EntryOrder {
  /**
   * Tells which keys have a newer entry in a memtable. Their stored entries are returned without values, and
   * unverified.
   */
  readonly isReplaced?: (key: string) => boolean;
}

const EMPTY = new Uint8Array();
const COLUMNS = "t.key, t.create_revision, t.mod_revision, t.version, t.lease_id, t.crc32";
/**
 * A placeholder for a number. With a plain `?` in a LIMIT, or on a partial index, SQLite would compile the statement
 * again for each call.
 */
const NUMBER = "? + 0";

/** Reads the stored entries, and verifies all that it returns (MQ9). Its methods throw DamagedEntryError. */
export class EntryTable {
  readonly #database: Database;
  readonly #format: StateFormat;
  /**
   * The revision that the file claims to have. An entry with a later revision shows that SQLite has lost a part of the
   * WAL.
   */
  readonly #revision: Revision;
  /**
   * The checksums over ranges of keys, which prove that no key is missing. A file that is not migrated lacks them. Such
   * a file is read only by an examination, or because it is too damaged to migrate.
   */
  readonly #blocks: KeyBlocks | undefined;
  readonly #deadlines: StoredDeadlines;
  readonly #statements = new Map<string, Statement>();
  readonly #get: Statement<[string], EntryRow>;
  #rows: EntryRows | undefined;
  #isCorrecting = false;

  /**
   * The connection must not see a later commit while this table is used.
   * @param deadlineFloorMs where `firstDeadlines` may begin
   */
  constructor(database: Database, deadlineFloorMs = 0) {
    this.#database = database;
    this.#format = formatOf(database);
    this.#revision = database.prepare<[], Revision>("SELECT revision FROM applied").pluck().get() ?? 0;
    this.#blocks = this.#format >= VERIFIED_FORMAT ? new KeyBlocks(database, this.#revision) : undefined;
    this.#deadlines = new StoredDeadlines(database, this.#format === STATE_FORMAT ? deadlineFloorMs : Infinity);
    this.#get = database
      .prepare<[string], EntryRow>(`SELECT ${this.#columns(false)} FROM entries AS t WHERE key = ?`)
      .raw();
  }

  get(key: string): KeyValueEntry | undefined {
    // No stored key has an unpaired surrogate. The SQLite driver would replace it by U+FFFD, and so find another key.
    if (!key.isWellFormed()) return undefined;
    if (this.#blocks?.isKnownAbsent(key) === true) return undefined;
    const row = this.#get.get(key);
    if (row !== undefined) return this.#verified(row, false);
    if (this.#blocks?.has(key) === true) throw damagedIndex();
    return undefined;
  }

  /**
   * Runs `work` in a mode where a read corrects a flipped bit in the value of a key with a lifetime, instead of failing.
   */
  whileCorrecting<Result>(work: () => Result): Result {
    this.#isCorrecting = true;
    try {
      return work();
    } finally {
      this.#isCorrecting = false;
    }
  }

  firstDeadlines(countMax: number, byMs: number, isReplaced: (key: string) => boolean): readonly KeyDeadline[] {
    return this.#deadlines.first(countMax, byMs, isReplaced);
  }

  /** No entry has an earlier deadline, unless a memtable has replaced it. */
  get deadlineFloorMs(): number {
    return this.#deadlines.floorMs;
  }

  count(bounds: KeyBounds, expiredByMs?: number): number {
    if (this.#blocks !== undefined && this.#format === STATE_FORMAT) return this.#blocks.count(bounds, expiredByMs);
    const count = this.#prepared("SELECT count(*) FROM entries WHERE key >= ? AND key < ?").pluck();
    return count.get(bounds.lower, bounds.upper ?? ABOVE_ALL_KEYS) as number;
  }

  get hasKeyBlocks(): boolean {
    return this.#blocks !== undefined;
  }

  /**
   * Yields the keys within the bounds as one list for each block of neighbouring keys. The caller may change the lists.
   */
  keysIn(bounds: KeyBounds, reverse: boolean, expiredByMs?: number): Iterable<string[]> {
    assert(this.#blocks !== undefined, "the file has blocks of keys");
    return this.#blocks.keyListsIn(bounds, reverse, expiredByMs);
  }

  /**
   * Reads the entries of neighbouring keys in one SQL call.
   * @param keys a list from `keysIn`, or the start of one. It must not be empty.
   * @returns a function that verifies and returns the entry at a position of `keys`. Other entries are not verified.
   */
  readEntries(keys: readonly string[], { reverse, keysOnly }: EntryOrder): (position: number) => KeyValueEntry {
    const [first = "", last = ""] = reverse ? [keys.at(-1), keys[0]] : [keys[0], keys.at(-1)];
    const between = (this.#rows ??= new EntryRows(this.#database)).between(first, last, keysOnly);
    // Expired keys lie between the wanted ones.
    const wanted = between.length > keys.length ? new Set(keys) : undefined;
    const rows = wanted === undefined ? between : between.filter(([key]) => wanted.has(key));
    if (reverse) rows.reverse();
    return (position) => {
      const key = keys[position] as string;
      const small = rows[position];
      const row = keysOnly || small?.[6] !== undefined ? small : this.#get.get(key);
      if (row?.[0] !== key) throw damagedIndex();
      return this.#verified(row, keysOnly);
    };
  }

  /**
   * Yields the verified entries within the bounds, expired ones too, row by row. It takes the same path through the index as a user's SQL
   * query of these bounds, so it finds the damage that would mislead such a query.
   */
  *entriesIn(
    bounds: KeyBounds,
    { reverse, keysOnly, isReplaced }: ScanOrder,
    entriesMax: number,
  ): Generator<KeyValueEntry> {
    const keys = this.#blocks?.keysIn(bounds, reverse);
    let expected = keys?.next();
    // Skip the SQL query if the range is empty. That is common, because short-lived keys such as locks rarely reach the
    // file.
    if (expected?.done === true) return;
    const order = `ORDER BY i.key ${reverse ? "DESC" : "ASC"} LIMIT ${NUMBER}`;
    const sql = `SELECT ${this.#columns(keysOnly)} ${ENTRIES_BY_INDEX} WHERE i.key >= ? AND i.key < ? ${order}`;
    const scan = this.#prepared(sql).raw() as Scan;
    let count = 0;
    for (const row of scan.iterate(bounds.lower, bounds.upper ?? ABOVE_ALL_KEYS, entriesMax)) {
      if (keys !== undefined && (expected ?? keys.next()).value !== row[0]) throw damagedIndex();
      expected = undefined;
      count += 1;
      yield isReplaced?.(row[0]) === true ? entryIn(row, EMPTY) : this.#verified(row, keysOnly);
    }
    if (count < entriesMax && (expected ?? keys?.next())?.done === false) throw damagedIndex();
  }

  /**
   * Returns the keys of a lease. It cannot prove that none is missing, but the caller knows their number and checks it.
   */
  leaseKeys(leaseId: LeaseId, keysMax: number): readonly string[] {
    const sql = `SELECT i.key, t.key, t.lease_id ${ENTRIES_BY_INDEX} WHERE i.lease_id = ${NUMBER} ORDER BY i.key LIMIT ${NUMBER}`;
    const rows = this.#prepared(sql).raw().all(leaseId, keysMax) as [string, string, LeaseId][];
    const keys = new Set(
      rows.flatMap(([key, rowKey, rowLease]) => (key === rowKey && rowLease === leaseId ? key : [])),
    );
    if (keys.size !== rows.length) throw damagedIndex();
    return [...keys];
  }

  #verified(row: EntryRow, keysOnly: boolean): KeyValueEntry {
    const entry = entryIn(row, keysOnly ? EMPTY : plainBytes(row[6]));
    const [key, , modRevision, , , checksum] = row;
    const isIntact = keysOnly
      ? this.#format < VERIFIED_FORMAT || numbersChecksum(entry) === Math.floor(checksum / CRC32_RANGE)
      : typeof key === "string" &&
        (matchesEntryChecksum(entry, this.#format, checksum) ||
          (this.#isCorrecting &&
            (entry.leaseId ?? entry.expiry) !== undefined &&
            correctValue(entry, this.#format, checksum)));
    // Revision 1 is always accepted, because the system entry for the write level has it even in a store at revision 0.
    if (isIntact && modRevision <= Math.max(1, this.#revision) && hasNumbers(entry)) return entry;
    throw new DamagedEntryError(`the entry at revision ${modRevision} does not match its checksum`);
  }

  #columns(keysOnly: boolean): string {
    return [COLUMNS, keysOnly ? "NULL" : "t.value", ...expiryCells(this.#format)].join(", ");
  }

  #prepared(sql: string): Statement {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}

export function entryIn(
  [key, createRevision, modRevision, version, leaseId, , , ttlMs = null, deadlineMs = null]: EntryRow,
  value: Uint8Array,
): KeyValueEntry {
  if (ttlMs === null && deadlineMs === null) {
    const entry = { key, value, createRevision, modRevision, version };
    return leaseId === null ? entry : { ...entry, leaseId };
  }
  // A missing half of an expiry becomes 0, which `hasNumbers` refuses.
  const expiry = { ttlMs: ttlMs ?? 0, deadlineMs: deadlineMs ?? 0 };
  if (leaseId === null) return { key, value, createRevision, modRevision, version, expiry };
  return { key, value, createRevision, modRevision, version, leaseId, expiry };
}

/** Whether the entry's numbers are positive integers. A flipped bit can change a column's type. */
export function hasNumbers({ createRevision, modRevision, version, leaseId = 1, expiry }: KeyValueEntry): boolean {
  const hasTimes = expiry === undefined || (isPositive(expiry.ttlMs) && isPositive(expiry.deadlineMs));
  return (
    hasTimes && isPositive(createRevision) && isPositive(modRevision) && isPositive(version) && isPositive(leaseId)
  );
}

function isPositive(number: number): boolean {
  return Number.isSafeInteger(number) && number > 0;
}

/**
 * How many keys are bound to each lease that has any, in the order of the leases. It leaves out the leases that keys
 * have had for their times to live, which may be millions, and names at most one lease that does not exist.
 */
export function leaseKeyCounts(database: Database): readonly (readonly [LeaseId, number])[] {
  const countsOf = (condition: string, limit: number): [LeaseId, number][] =>
    database
      .prepare<[], [number, number]>(
        `SELECT lease_id, count(*) FROM entries AS entry WHERE ${condition} GROUP BY lease_id ORDER BY lease_id LIMIT ${limit}`,
      )
      .raw()
      .all();
  const listed = countsOf("lease_id IN (SELECT lease_id FROM leases)", -1);
  // Until the migration has moved the expiry index into the entries, they do not show which leases those are.
  const index = database.prepare("SELECT 1 FROM entries WHERE key >= ? AND key < ?");
  if (index.get(EXPIRY_INDEX.lower, EXPIRY_INDEX.upper) !== undefined) return listed;
  const countOf = (condition: string): unknown =>
    database.prepare(`SELECT count(*) FROM entries ${condition}`).pluck().get();
  const otherCount = listed.reduce((rest, [, count]) => rest - count, Number(countOf("WHERE lease_id IS NOT NULL")));
  if (otherCount === 0) return listed;
  const format = formatOf(database);
  const withDeadline = "INDEXED BY entries_by_deadline WHERE deadline_ms IS NOT NULL AND lease_id IS NOT NULL";
  if (format === STATE_FORMAT && countOf(withDeadline) === otherCount) return listed;
  const [, deadline] = expiryCells(format, "entry");
  const strays = countsOf(
    `lease_id NOT IN (SELECT lease_id FROM leases) AND lease_id IS NOT NULL AND ${deadline} IS NULL`,
    1,
  );
  if (strays.length === 0) throw new CorruptStateError("the indexes of leases and deadlines do not match");
  return [...listed, ...strays];
}
