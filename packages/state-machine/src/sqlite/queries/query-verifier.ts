/**
 * Verifies what a query depends on, in the transaction of the query. SPEC.md says what this covers.
 *
 * SQLite cannot compute the checksum of a row, and a call to JavaScript for each row makes a scan ten times slower. So a
 * query verifies a bounded number of entries, with the code that other reads use.
 */
import type { SqlCell, SqlReading, SqlReadResult } from "@aspenjs/kv";
import type { KeyBounds } from "@aspenjs/kv-rules";
import { entryAt, expiredByMsOf, NEVER } from "@aspenjs/kv-rules/internal";
import type { ColumnDefinition, Database } from "better-sqlite3";
import {
  APPLIED_COLUMNS,
  LEASE_COLUMNS,
  matchesChecksum,
  type AppliedRow,
  type LeaseRow,
} from "../database/checksums.ts";
import { EntryTable } from "../database/entry-table.ts";
import { ABOVE_ALL_KEYS, damagedIndex, isWithin } from "../database/key-blocks.ts";
import { checkSchema } from "../database/state-schema.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { intersection, namedRanges, type NamedRanges } from "./key-ranges.ts";
import { visibleRanges, type ExpiredFilter } from "./sql-views.ts";

const INPUT_ROWS_MAX = 1_000;
/**
 * A query verifies at most this many bytes of values. That is twice the largest result, so it covers all returned
 * values.
 */
const VALUE_BYTES_MAX = 8 * 1_048_576;

/**
 * These patterns match steps of SQLite's query plan: `BY_KEY` those that reach entries only through the index of keys,
 * and `WITHOUT_TABLE` those that read no table.
 */
const BY_KEY =
  /^SEARCH (?:main\.entries|bound) USING (?:(?:COVERING )?INDEX sqlite_autoindex_entries_1 |INTEGER PRIMARY KEY \(rowid=\?\))/;
const WITHOUT_TABLE = /^(?!SCAN |SEARCH )|^(?:SCAN|SEARCH) (?:kv|CONSTANT ROW)$/;
const OF_LEASES = /^(?:SCAN|SEARCH) lease\b/;

const POSITION = `SELECT ${APPLIED_COLUMNS} FROM main.applied`;
const LEASES = `SELECT ${LEASE_COLUMNS} FROM main.leases LIMIT ${INPUT_ROWS_MAX}`;
const KEY_COUNT = "SELECT count(*) FROM (SELECT 1 FROM main.entries WHERE key >= ? AND key < ? LIMIT ?)";
const EXPIRED_COUNT = "SELECT count(*) FROM (SELECT 1 FROM main.entries WHERE deadline_ms <= ? LIMIT ?)";

type Query = Pick<SqlReading, "sql" | "parameters" | "keyPrefixes">;

/** Verifies the rows that one SQL query reads. The constructor and the methods throw CorruptStateError for damage. */
export class QueryVerifier {
  readonly position: Pick<SqlReadResult, "appliedIndex" | "revision" | "logTimeMs">;
  /** The query skips the keys that have expired by this log time. */
  readonly expiredByMs: number;
  readonly #database: Database;
  readonly #table: EntryTable;
  readonly #hasPrefixes: boolean;
  readonly #visible: readonly KeyBounds[];
  readonly #named: NamedRanges | undefined;

  constructor(database: Database, query: Query) {
    checkSchema(database);
    this.#database = database;
    this.#table = new EntryTable(database);
    this.#hasPrefixes = query.keyPrefixes.length > 0;
    this.#visible = visibleRanges(query.keyPrefixes);
    this.#named = namedRanges(query.sql, query.parameters);
    const row = database.prepare<[], AppliedRow>(POSITION).raw().get();
    if (row === undefined || !matchesChecksum(row)) {
      throw new CorruptStateError("the applied position does not match its checksum");
    }
    const [, appliedIndex, revision, logTimeMs] = row;
    this.position = { appliedIndex, revision, logTimeMs };
    this.expiredByMs = expiredByMsOf(this.#table, logTimeMs);
  }

  /**
   * Chooses how the query leaves out expired keys. A query whose range can be verified depends only on the rows of that
   * range. Any other query may trust the index of deadlines, and does so where that saves reading rows.
   */
  expiredFilter(isOfKeysAlone: boolean): ExpiredFilter {
    if (this.expiredByMs === NEVER) return "none";
    const ranges = intersection(this.#named?.ranges ?? this.#visible, this.#visible);
    if ([ranges, this.#visible].some((some) => this.#hasAtMost(some, INPUT_ROWS_MAX))) return "by row";
    const expired = this.#database.prepare<number[], number>(EXPIRED_COUNT).pluck();
    const expiredCount = expired.get(this.expiredByMs, isOfKeysAlone ? -1 : 1) ?? 0;
    if (expiredCount === 0) return "none";
    return isOfKeysAlone && !this.#hasAtMost(ranges, expiredCount) ? "by index" : "by row";
  }

  /** Call it before the query runs. Returns whether it has verified everything that this plan can read. */
  verifyInput(plan: readonly string[]): boolean {
    const steps = plan.filter((step) => !WITHOUT_TABLE.test(step));
    if (steps.length === 0) return true;
    if (steps.some((step) => OF_LEASES.test(step))) this.#verifyLeases();
    const isByKey = steps.every((step) => BY_KEY.test(step));
    // For a ticket that is limited to key prefixes, the view reads all keys with those prefixes, whatever the query
    // asks for.
    if (this.#hasPrefixes && this.#verifyRanges(this.#visible)) return isByKey;
    const { ranges, areOnlyBounds } = this.#named ?? { ranges: this.#visible, areOnlyBounds: true };
    return this.#verifyRanges(intersection(ranges, this.#visible)) && isByKey && areOnlyBounds && !this.#hasPrefixes;
  }

  /** Verifies the entries whose keys the result has in a column of their own. */
  verifyResult(columns: readonly ColumnDefinition[], rows: readonly (readonly SqlCell[])[]): void {
    const places = columns.flatMap(({ table, column }, place) =>
      table === "entries" && column === "key" ? place : [],
    );
    // Only a plain SELECT must return existing keys. In a compound query, such as a UNION, the column can hold any
    // text.
    const isPlain = this.#named !== undefined;
    let byteLength = 0;
    for (const key of new Set(rows.flatMap((row) => places.map((place) => row[place])))) {
      if (byteLength > VALUE_BYTES_MAX) return;
      if (typeof key !== "string") continue;
      // Keys that the ticket may not see are not looked up, because the time of the lookup could reveal that they
      // exist.
      const entry = this.#visible.some((bounds) => isWithin(key, bounds)) ? this.#table.get(key) : undefined;
      if (isPlain && entryAt(entry, this.expiredByMs) === undefined) throw damagedIndex();
      byteLength += entry?.value.byteLength ?? 0;
    }
  }

  /** Whether the ranges have at most this many rows, including those of expired keys. */
  #hasAtMost(ranges: readonly KeyBounds[], rowsMax: number): boolean {
    const keyCount = this.#database.prepare<unknown[], number>(KEY_COUNT).pluck();
    let rowsLeft = rowsMax;
    for (const { lower, upper } of ranges) {
      // An empty range counts as one row, because it takes a search too.
      rowsLeft -= Math.max(1, keyCount.get(lower, upper ?? ABOVE_ALL_KEYS, rowsLeft + 1) ?? 0);
      if (rowsLeft < 0) return false;
    }
    return true;
  }

  /** Verifies all entries in the ranges. Returns `false` if there are too many, or their values are too large. */
  #verifyRanges(ranges: readonly KeyBounds[]): boolean {
    if (!this.#hasAtMost(ranges, INPUT_ROWS_MAX)) return false;
    let byteLength = 0;
    for (const bounds of ranges) {
      for (const entry of this.#table.entriesIn(bounds, { reverse: false, keysOnly: false }, INPUT_ROWS_MAX + 1)) {
        byteLength += entry.value.byteLength;
        if (byteLength > VALUE_BYTES_MAX) return false;
      }
      // Also verify a descending search, as a query with DESC makes it, because it takes another path through the
      // index.
      Array.from(this.#table.entriesIn(bounds, { reverse: true, keysOnly: true }, 1));
    }
    return true;
  }

  #verifyLeases(): void {
    for (const row of this.#database.prepare<[], LeaseRow>(LEASES).raw().iterate()) {
      if (!matchesChecksum(row)) throw new CorruptStateError("a lease does not match its checksum");
    }
  }
}
