/**
 * The tables of `state.sqlite`, and the checks that a file has them.
 *
 * Keys are TEXT under the BINARY collation: SQLite compares their UTF-8 bytes, U+0000 included, which is the order of
 * the contract. As text they can be read and searched by index in the `sqlite3` shell, through the view `kv`. (The
 * shell prints a key only up to its first U+0000.)
 *
 * The table of entries has a rowid. WITHOUT ROWID would store values in interior pages, so that a change writes more
 * pages: with 256-byte values a set then takes 14 to 50 % longer and writes a quarter more.
 */
import { assert } from "@aspenjs/runtime/internal";
import type { Database } from "better-sqlite3";
import { CorruptStateError } from "../sqlite-fault.ts";

/** "ASPN" in ASCII, which marks a SQLite file as a state of Aspen. The `file` command and SQLite's tools show it. */
const APPLICATION_ID = 0x41_53_50_4e;

/** SPEC.md describes the formats. A machine writes only `STATE_FORMAT`, and migrates the others at open. */
export type StateFormat = 3 | 4 | 5 | 6 | 7;
export const STATE_FORMAT = 7;
/** The first format with blocks of keys, a summary, and checksums over all numbers of an entry. */
export const VERIFIED_FORMAT = 6;

const SCHEMA = `
CREATE TABLE entries (
  key TEXT PRIMARY KEY NOT NULL,
  create_revision INTEGER NOT NULL,
  mod_revision INTEGER NOT NULL,
  version INTEGER NOT NULL,
  lease_id INTEGER,
  crc32 INTEGER NOT NULL,
  value BLOB NOT NULL
) STRICT;
CREATE INDEX entries_by_lease ON entries (lease_id, key) WHERE lease_id IS NOT NULL;
CREATE TABLE leases (
  lease_id INTEGER PRIMARY KEY,
  ttl_ms INTEGER NOT NULL,
  deadline_ms INTEGER NOT NULL,
  is_owned_by_key INTEGER NOT NULL,
  crc32 INTEGER NOT NULL
) STRICT;
CREATE TABLE sessions (session_id INTEGER PRIMARY KEY, crc32 INTEGER NOT NULL, content BLOB NOT NULL) STRICT;
CREATE TABLE changes (
  revision INTEGER PRIMARY KEY,
  log_time_ms INTEGER NOT NULL,
  crc32 INTEGER NOT NULL,
  content BLOB NOT NULL
) STRICT;
CREATE TABLE membership (id INTEGER PRIMARY KEY CHECK (id = 1), crc32 INTEGER NOT NULL, content BLOB NOT NULL) STRICT;
CREATE TABLE applied (
  id INTEGER PRIMARY KEY CHECK (id = 1),
  log_term INTEGER NOT NULL,
  log_index INTEGER NOT NULL,
  revision INTEGER NOT NULL,
  log_time_ms INTEGER NOT NULL,
  leases_extended_at_ms INTEGER NOT NULL,
  crc32 INTEGER NOT NULL
) STRICT;
${kvView("lease_id", "")};
`;

/** Returns the view for people who open the file in the `sqlite3` shell. */
function kvView(lastColumns: string, condition: string): string {
  return `CREATE VIEW kv AS
  SELECT key, value, CAST(value AS TEXT) AS value_text, version, create_revision, mod_revision, ${lastColumns}
  FROM entries WHERE key >= char(1)${condition}`;
}

/** What format 7 adds to format 6. The columns come last, so that adding them rewrites no row. */
const ADDED_COLUMNS = [
  ["entries", "ttl_ms", "INTEGER"],
  ["entries", "deadline_ms", "INTEGER"],
  ["key_blocks", "floor_ms", "INTEGER"],
  ["key_blocks", "deadlines_crc32", "INTEGER"],
  ["key_blocks", "count_check", "INTEGER"],
] as const;
const DEADLINE_TABLE =
  "CREATE TABLE block_deadlines (lower TEXT PRIMARY KEY, content BLOB NOT NULL) STRICT, WITHOUT ROWID";
const DEADLINE_INDEX =
  "CREATE INDEX entries_by_deadline ON entries (deadline_ms, lease_id) WHERE deadline_ms IS NOT NULL";
const DEADLINE_VIEW = kvView(
  "iif(deadline_ms IS NULL, lease_id, NULL) AS lease_id, deadline_ms",
  " AND (deadline_ms IS NULL OR deadline_ms > (SELECT log_time_ms FROM applied))",
);

const CHUNK_TABLE =
  "CREATE TABLE change_chunks (last_revision INTEGER PRIMARY KEY, crc32 INTEGER NOT NULL, content BLOB NOT NULL) STRICT";

/** What each format has besides the tables of format 3. */
const ADDED_TABLES: Readonly<Record<Exclude<StateFormat, 7>, Readonly<Record<string, string>>>> = {
  3: {},
  4: { change_chunks: CHUNK_TABLE },
  5: {
    change_chunks: CHUNK_TABLE,
    merging: "CREATE TABLE merging (id INTEGER PRIMARY KEY CHECK (id = 1), log_index INTEGER NOT NULL) STRICT",
  },
  6: {
    change_chunks: CHUNK_TABLE,
    key_blocks:
      "CREATE TABLE key_blocks (lower TEXT PRIMARY KEY, upper TEXT, key_count INTEGER NOT NULL, " +
      "key_sum INTEGER NOT NULL, revision INTEGER NOT NULL, key_filter BLOB NOT NULL, crc32 INTEGER NOT NULL) " +
      "STRICT, WITHOUT ROWID",
    summary:
      "CREATE TABLE summary (id INTEGER PRIMARY KEY CHECK (id = 1), crc32 INTEGER NOT NULL, row_sum REAL NOT NULL) STRICT",
  },
};

export function isSchemaMissing(database: Database): boolean {
  return readNumber(database, "application_id") === 0 && schemaOf(database).length === 0;
}

/**
 * Creates the tables of a new file. It is no valid state until `insertState` and `sealState` have run.
 */
export function createSchema(database: Database): void {
  database.exec(SCHEMA);
  database.pragma(`application_id = ${APPLICATION_ID}`);
  database.pragma("user_version = 3");
  changeSchema(database, STATE_FORMAT);
}

/** Gives the file the tables and columns of another format. Call it in a transaction that also converts the rows. */
export function changeSchema(database: Database, format: StateFormat): void {
  const found = formatOf(database);
  assert(found !== format, "the format changes");
  const [from, to] = [tablesOf(found), tablesOf(format)];
  if (found === 7) {
    database.exec(`DROP VIEW kv; DROP INDEX entries_by_deadline; ${kvView("lease_id", "")}`);
    for (const [table, name] of ADDED_COLUMNS.toReversed()) database.exec(`ALTER TABLE ${table} DROP COLUMN ${name}`);
  }
  for (const name of Object.keys(from)) if (!(name in to)) database.exec(`DROP TABLE ${name}`);
  for (const [name, sql] of Object.entries(to)) if (!(name in from)) database.exec(sql);
  if (format === 7) {
    for (const [table, name, type] of ADDED_COLUMNS) database.exec(`ALTER TABLE ${table} ADD COLUMN ${name} ${type}`);
    database.exec(`${DEADLINE_INDEX}; DROP VIEW kv; ${DEADLINE_VIEW}`);
  }
  database.pragma(`user_version = ${format}`);
}

function tablesOf(format: StateFormat): Readonly<Record<string, string>> {
  return format === 7 ? { ...ADDED_TABLES[6], block_deadlines: DEADLINE_TABLE } : ADDED_TABLES[format];
}

/** Returns a statement of format 6 as SQLite stores it in format 7. */
function inFormat7(statement: string): string {
  if (statement.startsWith("CREATE VIEW")) return DEADLINE_VIEW;
  const added = ADDED_COLUMNS.filter(([table]) => statement.startsWith(`CREATE TABLE ${table} `));
  return statement.replace(") STRICT", `${added.map(([, name, type]) => `, ${name} ${type}`).join("")}) STRICT`);
}

/** Returns the SQL for the two columns of an entry's expiry, which a file that is not migrated lacks. */
export function expiryCells(format: StateFormat, table = "t"): [ttlMs: string, deadlineMs: string] {
  return format === STATE_FORMAT ? [`${table}.ttl_ms`, `${table}.deadline_ms`] : ["NULL", "NULL"];
}

/** @throws CorruptStateError when the file is not a state file of a known format, or its schema was changed */
export function checkSchema(database: Database): void {
  if (readNumber(database, "application_id") !== APPLICATION_ID) throw new CorruptStateError("not an Aspen state file");
  const format = formatOf(database);
  const statements = SCHEMA.trim()
    .split(/;\n/)
    .map((statement) => statement.replace(/;$/, "").trim());
  statements.push(...Object.values(tablesOf(format)));
  const expected = format === 7 ? [...statements.map(inFormat7), DEADLINE_INDEX] : statements;
  const actual = schemaOf(database).sort();
  if (JSON.stringify(actual) !== JSON.stringify(expected.sort())) throw new CorruptStateError("the schema was changed");
}

/** Returns the format number of a state file. @throws CorruptStateError if this release does not know the format */
export function formatOf(database: Database): StateFormat {
  const version = readNumber(database, "user_version");
  if (version === 3 || version === 4 || version === 5 || version === 6 || version === 7) return version;
  throw new CorruptStateError(`state format ${version} is not one of the formats 3 to 7 of this release`);
}

function schemaOf(database: Database): string[] {
  return database.prepare<[], string>("SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL").pluck().all();
}

export function readNumber(database: Database, pragma: string): number {
  return Number(database.pragma(pragma, { simple: true }));
}

export interface FileSpace {
  readonly pageBytes: number;
  readonly usedBytes: number;
  readonly reusableBytes: number;
}

export function spaceOf(database: Database): FileSpace {
  const pageBytes = readNumber(database, "page_size");
  const reusableBytes = readNumber(database, "freelist_count") * pageBytes;
  return { pageBytes, usedBytes: readNumber(database, "page_count") * pageBytes - reusableBytes, reusableBytes };
}

/** Runs SQLite's own check of the file. With `table`, it checks only that table and its indexes. */
export function assertIntact(database: Database, pragma: "integrity_check" | "quick_check", table?: string): void {
  const report = database.pragma(table === undefined ? pragma : `${pragma}(${JSON.stringify(table)})`, {
    simple: true,
  });
  if (report !== "ok") throw new CorruptStateError(`${pragma}: ${String(report)}`);
}
