import type { LogIndex } from "@aspenjs/ports";
import type { KeyRange } from "../entries/key-range.ts";
import type { Revision } from "../entries/key-value-entry.ts";
import type { SqlParameter, SqlTable } from "../sql/sql-query.ts";

/** A statement that `assertSqlQuery` accepted, with its key prefixes and its deadline. */
export interface SqlReading {
  readonly sql: string;
  readonly parameters: readonly SqlParameter[];
  /** The statement sees only keys with one of these prefixes. Empty: all keys. It never sees system keys. */
  readonly keyPrefixes: readonly string[];
  /** The state must have applied the log up to this index. */
  readonly appliedIndexMin: LogIndex;
  /** Includes the time that the query waits in a queue. */
  readonly deadlineMs: number;
  /** Interrupts the query when aborted. */
  readonly signal?: AbortSignal;
}

/** The rows of a query, with the log index and the revision at which they were read. */
export interface SqlReadResult extends SqlTable {
  readonly appliedIndex: LogIndex;
  readonly revision: Revision;
}

/** Runs SQL queries on the replicated state, concurrently with `apply`. */
export interface SqlReader {
  /** @throws AspenError as `SqlStore.query` does; retryable `unavailable` while the state is being replaced */
  read(reading: SqlReading): Promise<SqlReadResult>;
  /** Ranges that have all keys on which the result can depend. Without this method, that is all keys. @internal */
  rangesOf?(query: Pick<SqlReading, "sql" | "parameters" | "keyPrefixes">): readonly KeyRange[];
}
