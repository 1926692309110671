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
import { userKeyBounds } from "@aspenjs/kv-rules/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Database } from "better-sqlite3";
import { EXPIRY_SQL } from "../database/expiry-sql.ts";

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
];
const LEASE_COLUMNS = ["lease_id", "ttl_ms", "deadline_ms", "key_count"];

/**
 * Empty views with the names and columns of `kv` and `leases`. A user's statement must compile against these alone,
 * which proves that it names no real table.
 */
export const DECOY_VIEWS: string = [emptyView("kv", KV_COLUMNS), emptyView("leases", LEASE_COLUMNS)].join("\n");

export type RowOrder = "by key" | "any";

/** Whether a value begins like a reference to a blob. Only such values are passed to JavaScript, which is slow. */
const MAY_BE_LARGE = `substr(value, 1, ${VALUE_BLOB_START.byteLength}) = X'${Buffer.from(VALUE_BLOB_START).toString("hex")}'`;
const VALUE = `iif(${MAY_BE_LARGE}, small_value(key, value), value)`;

export function createViews(database: Database, keyPrefixes: readonly string[], order: RowOrder): void {
  database.function("small_value", { deterministic: true }, smallValue);
  database.function("is_large", { deterministic: true }, (value: Uint8Array) =>
    Number(decodeValueBlob(value) !== undefined),
  );
  database.exec(viewsFor(keyPrefixes, order));
}

function smallValue(key: string, value: Uint8Array): Uint8Array {
  const blob = decodeValueBlob(value);
  if (blob === undefined) return value;
  const remedy = "Read it with get, and leave it out of the query with WHERE large_value IS NULL";
  const message = `SQL cannot read the large value of key ${JSON.stringify(key)}. ${remedy}`;
  throw new AspenError("value_too_large", message, { details: { key, size: blob.byteLength } });
}

function viewsFor(keyPrefixes: readonly string[], order: RowOrder): string {
  const fence = keyPrefixes.length === 0 ? "" : " LIMIT -1";
  const ofVisibleKeys =
    keyPrefixes.length === 0
      ? ""
      : ` WHERE ${keyCount(keyPrefixes)} > 0 AND ${keyCount(keyPrefixes)} = ${keyCount([])}`;
  return `
CREATE TEMP VIEW kv (${KV_COLUMNS.join(", ")}) AS
  SELECT key, ${VALUE}, CAST(${VALUE} AS TEXT), version, create_revision, mod_revision, lease_id,
    iif(${MAY_BE_LARGE} AND is_large(value), CAST(value AS TEXT), NULL)
  FROM (SELECT key, value, version, create_revision, mod_revision, lease_id
    FROM main.entries WHERE ${order === "any" ? isVisibleInAnyOrder(keyPrefixes) : isVisibleByKey(keyPrefixes)}${fence}) AS kv;
CREATE TEMP VIEW leases (${LEASE_COLUMNS.join(", ")}) AS
  SELECT lease.lease_id, lease.ttl_ms, max(lease.deadline_ms, applied.leases_extended_at_ms + lease.ttl_ms),
    ${keyCount(keyPrefixes)}
  FROM main.leases AS lease CROSS JOIN main.applied AS applied${ofVisibleKeys}
  UNION ALL
  SELECT entry.lease_id, ${EXPIRY_SQL.ttlMs}, ${EXPIRY_SQL.deadlineMs}, 1
  FROM main.entries AS entry CROSS JOIN main.entries AS expiry ON ${EXPIRY_SQL.hasRecord}
  WHERE entry.lease_id IS NOT NULL AND (${isVisible(keyPrefixes.length === 0 ? "+entry.key" : "entry.key", keyPrefixes)})${fence};
`;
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
  return `rowid IN (SELECT rowid FROM main.entries WHERE ${condition})`;
}

/**
 * Returns SQL that counts the keys of a lease which have one of these prefixes. The view shows a lease to a ticket with
 * prefixes only if the lease has keys and all of them are visible.
 */
function keyCount(keyPrefixes: readonly string[]): string {
  const condition = `entry.lease_id = lease.lease_id AND (${isVisible("entry.key", keyPrefixes)})`;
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
