/**
 * The two views that a query reads instead of the tables, created for its ticket on its own connection.
 *
 * For a ticket with key prefixes the views end with a LIMIT. SQLite pushes no term of the query into such a view, so it
 * evaluates none over hidden rows. An error, or the time that it took, could reveal them.
 *
 * In the order of keys, SQLite looks up each row by itself when a query needs more than the key. Without an order it
 * reads the rows as they are stored.
 *
 * The content of a large value is not in the database, so reading its `value` or `value_text` fails the query. That check
 * is outside the LIMIT, where SQLite makes it only for the rows that the query's own conditions leave.
 */
import { Buffer } from "node:buffer";
import { decodeValueBlob } from "@aspenjs/kv";
import { VALUE_BLOB_START } from "@aspenjs/kv/internal";
import type { KeyBounds } from "@aspenjs/kv-rules";
import { NEVER, userKeyBounds } from "@aspenjs/kv-rules/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Database } from "better-sqlite3";

export const VIEWED_TABLES: readonly string[] = ["entries", "leases", "applied"];

const KV_COLUMNS = [
  "key",
  "value",
  "value_text",
  "version",
  "create_revision",
  "mod_revision",
  "lease_id",
  "large_value",
  "deadline_ms",
  "remaining_ms",
];
const LEASE_COLUMNS = ["lease_id", "ttl_ms", "deadline_ms", "key_count"];

/**
 * Empty views with the names and columns of `kv` and `leases`. A user's statement must compile against these alone,
 * which proves that it names no real table.
 */
export const DECOY_VIEWS: string = [emptyView("kv", KV_COLUMNS), emptyView("leases", LEASE_COLUMNS)].join("\n");

export type RowOrder = "by key" | "any";

/**
 * How the view `kv` leaves out expired keys: not at all, if there are none; by the deadline in each row; or by a list from
 * the index of deadlines, with which a query of only keys reads no row.
 */
export type ExpiredFilter = "none" | "by row" | "by index";

export interface ViewOptions {
  readonly keyPrefixes: readonly string[];
  readonly order: RowOrder;
  /** The applied log time, or `NEVER` at a write level at which reads skip no key. */
  readonly expiredByMs: number;
  readonly expiredFilter: ExpiredFilter;
  /** The log time from which `remaining_ms` counts. */
  readonly nowMs: number;
  /** Whether the query may look up keys by their lease. It changes only the plan. */
  readonly searchesLeaseIds: boolean;
}

/** Whether a condition or a join of the query may name `lease_id`. */
export function maySearchLeaseIds(sql: string): boolean {
  const conditions = sql.search(/\b(?:where|join|having)\b/i);
  return conditions >= 0 && (/lease_id/i.test(sql.slice(conditions)) || /natural/i.test(sql));
}

/** Whether a value begins like a reference to a blob. Only such values are passed to JavaScript, which is slow. */
const MAY_BE_LARGE = `substr(value, 1, ${VALUE_BLOB_START.byteLength}) = X'${Buffer.from(VALUE_BLOB_START).toString("hex")}'`;
const VALUE = `iif(${MAY_BE_LARGE}, small_value(key, value), value)`;

export function createViews(database: Database, options: ViewOptions): void {
  database.function("small_value", { deterministic: true }, smallValue);
  database.function("is_large", { deterministic: true }, (value: Uint8Array) =>
    Number(decodeValueBlob(value) !== undefined),
  );
  database.exec(viewsFor(options));
}

function smallValue(key: string, value: Uint8Array): Uint8Array {
  const blob = decodeValueBlob(value);
  if (blob === undefined) return value;
  const remedy = "Read it with get, and leave it out of the query with WHERE large_value IS NULL";
  const message = `SQL cannot read the large value of key ${JSON.stringify(key)}. ${remedy}`;
  throw new AspenError("value_too_large", message, { details: { key, size: blob.byteLength } });
}

function viewsFor(options: ViewOptions): string {
  const { keyPrefixes, expiredByMs } = options;
  const fence = keyPrefixes.length === 0 ? "" : " LIMIT -1";
  const [visibleCount, wholeCount] = [keyCount(keyPrefixes, expiredByMs), keyCount([], expiredByMs)];
  const ofVisibleKeys = keyPrefixes.length === 0 ? "" : ` AND ${visibleCount} > 0 AND ${visibleCount} = ${wholeCount}`;
  // The CAST keeps SQLite from the index of deadlines, which would return the rows in another order than by key.
  return `
CREATE TEMP VIEW kv (${KV_COLUMNS.join(", ")}) AS
  SELECT key, ${VALUE}, CAST(${VALUE} AS TEXT), version, create_revision, mod_revision, lease_id,
    iif(${MAY_BE_LARGE} AND is_large(value), CAST(value AS TEXT), NULL),
    CAST(deadline_ms AS INTEGER), CAST(max(1, deadline_ms - ${Math.ceil(options.nowMs)}) AS INTEGER)
  FROM (${liveEntries(options)}${fence}) AS kv;
CREATE TEMP VIEW leases (${LEASE_COLUMNS.join(", ")}) AS
  SELECT lease.lease_id, lease.ttl_ms, max(lease.deadline_ms, applied.leases_extended_at_ms + lease.ttl_ms),
    ${visibleCount}
  FROM main.leases AS lease CROSS JOIN main.applied AS applied WHERE NOT lease.is_owned_by_key${ofVisibleKeys}${fence};
`;
}

/** Returns SQL that selects the entries which the ticket may see and which have not expired. */
function liveEntries({ keyPrefixes, order, expiredByMs, expiredFilter, searchesLeaseIds }: ViewOptions): string {
  const visible = order === "any" ? isVisibleInAnyOrder(keyPrefixes) : isVisibleByKey(keyPrefixes);
  const isExpired = `deadline_ms <= ${expiredByMs}`;
  const isLive = {
    none: "",
    "by row": ` AND (${isExpired}) IS NOT TRUE`,
    "by index": ` AND +entries.rowid NOT IN (SELECT rowid FROM main.entries AS expired WHERE ${isExpired})`,
  }[expiredFilter];
  // With OR, SQLite may evaluate a condition of the query first. The value of an expired key must not make it fail.
  const value = expiredFilter === "none" ? "value" : `iif(${isExpired}, NULL, value)`;
  const select = (leaseId: string): string =>
    `SELECT key, ${value} AS value, version, create_revision, mod_revision, ${leaseId} AS lease_id, deadline_ms`;
  const where = `WHERE (${visible})${isLive}`;
  if (expiredByMs === NEVER) return `${select("lease_id")} FROM main.entries ${where}`;
  // A row with a deadline may still have the id of the lease that its time to live had at a lower write level.
  if (!searchesLeaseIds) {
    return `${select("CAST(iif(deadline_ms IS NULL, lease_id, NULL) AS INTEGER)")} FROM main.entries ${where}`;
  }
  // The join hides that id too. It takes longer for each row, but SQLite can search it through the index of leases.
  const bound = "SELECT rowid AS bound_row, lease_id AS bound_id FROM main.entries AS bound WHERE deadline_ms IS NULL";
  return `${select("bound_id")} FROM main.entries LEFT JOIN (${bound}) ON bound_row = entries.rowid ${where}`;
}

/**
 * Returns the view's condition on keys, for reading in key order. The `likelihood` makes SQLite prefer the query's own
 * lower bound: if both seem equally selective, it starts at the view's bound and reads all keys below the query's
 * range. SQLite assumes that a bound leaves 25 % of the rows, so the view's bound claims 27 %.
 */
function isVisibleByKey(keyPrefixes: readonly string[]): string {
  const condition = isVisible("key", keyPrefixes);
  return keyPrefixes.length === 0 ? `likelihood(${condition}, 0.27)` : condition;
}

/**
 * Returns the view's condition on keys, for reading in storage order. With prefixes, SQLite finds the row ids in the
 * index of keys and sorts them, so it reads no row that the ticket may not see.
 */
function isVisibleInAnyOrder(keyPrefixes: readonly string[]): string {
  const condition = isVisible("key", keyPrefixes);
  if (keyPrefixes.length === 0) return `likely(${condition})`;
  return `entries.rowid IN (SELECT rowid FROM main.entries WHERE ${condition})`;
}

/**
 * Returns SQL that counts the keys of a lease which have one of these prefixes. The view shows a lease to a ticket with
 * prefixes only if the lease has keys and all of them are visible.
 */
function keyCount(keyPrefixes: readonly string[], expiredByMs: number): string {
  const isBound = expiredByMs === NEVER ? "" : " AND entry.deadline_ms IS NULL";
  const condition = `entry.lease_id = lease.lease_id${isBound} AND (${isVisible("entry.key", keyPrefixes)})`;
  return `(SELECT count(*) FROM main.entries AS entry WHERE ${condition})`;
}

export function visibleRanges(keyPrefixes: readonly string[]): readonly KeyBounds[] {
  const prefixes = keyPrefixes.length === 0 ? [""] : keyPrefixes;
  return prefixes.map((prefix) => userKeyBounds({ kind: "prefix", prefix })).filter((one) => one !== undefined);
}

function isVisible(column: string, keyPrefixes: readonly string[]): string {
  const bounds = visibleRanges(keyPrefixes);
  if (bounds.length === 0) return "0";
  return bounds.map((one) => isWithin(column, one)).join(" OR ");
}

function isWithin(column: string, { lower, upper }: KeyBounds): string {
  const isAtLeast = `${column} >= ${textLiteral(lower)}`;
  return upper === undefined ? isAtLeast : `(${isAtLeast} AND ${column} < ${textLiteral(upper)})`;
}

/** Writes a text as a hexadecimal SQL literal, which cannot be mistaken for SQL and can contain U+0000. */
function textLiteral(text: string): string {
  return `CAST(X'${Buffer.from(text, "utf8").toString("hex")}' AS TEXT)`;
}

function emptyView(name: string, columns: readonly string[]): string {
  const nulls = columns.map((column) => `NULL AS ${column}`).join(", ");
  return `CREATE TEMP VIEW ${name} AS SELECT ${nulls} WHERE 0;`;
}
