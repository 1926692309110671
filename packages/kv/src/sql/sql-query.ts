import type { CallOptions } from "../call-options.ts";
import type { ReadConsistency, ReadLabel } from "../reads/read.ts";

/**
 * One SQL value. An INTEGER is a number if it is a safe integer, else a bigint. A REAL is a number, TEXT a string, a
 * BLOB a `Uint8Array`.
 */
export type SqlCell = null | number | bigint | string | Uint8Array;

/** The value for a `?`. Safe integers are bound as INTEGER, other numbers as REAL, booleans as 1 and 0. */
export type SqlParameter = SqlCell | boolean;

/**
 * One `SELECT` (`WITH` and `VALUES` included) or `EXPLAIN QUERY PLAN` over two views:
 *
 * - `kv(key, value, value_text, version, create_revision, mod_revision, lease_id, large_value, deadline_ms, remaining_ms)`
 * - `leases(lease_id, ttl_ms, deadline_ms, key_count)`
 *
 * `deadline_ms` is a log time. In `kv`, it and `remaining_ms` are NULL unless the key has a time to live of its own.
 */
export interface SqlQueryRequest {
  /** How current the queried state must be. Default: `linearizable`. */
  readonly consistency?: ReadConsistency;
  /** The statement, with at most 64 KiB of UTF-8. */
  readonly sql: string;
  /** One value for each `?` of the statement, at most 100. */
  readonly parameters?: readonly SqlParameter[];
}

/** The columns and rows that a query returns. All rows are read at one revision. */
export interface SqlTable {
  readonly columns: readonly string[];
  /** Each row has one cell for every column. */
  readonly rows: readonly (readonly SqlCell[])[];
}

/** The columns and rows of a query, with the consistency and revision at which they were read. */
export interface SqlQueryResult extends ReadLabel, SqlTable {}

/** Read-only SQL queries over the state. */
export interface SqlStore {
  /**
   * Runs one read-only query. The deadline is 5 s by default, and at most 30 s.
   * @throws AspenError `invalid_request` when the statement is not allowed, `batch_too_large` when the result has more
   * than 10,000 rows, 4 MiB or too many cells, `timeout` when the query was interrupted, `resource_exhausted` when it
   * needs too much memory or too many queries run at once, `unsupported` when the node's state machine has no SQL
   */
  query(request: SqlQueryRequest, options?: CallOptions): Promise<SqlQueryResult>;
}
