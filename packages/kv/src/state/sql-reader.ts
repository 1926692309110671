import type { LogIndex } from "@aspenjs/ports";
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
  /**
   * The cluster's clock, which runs ahead of the applied log time while nothing is written. The column `remaining_ms`
   * counts from the later of the two. Only the applied log time decides which keys have expired.
   */
  readonly nowMs?: number;
  /** Includes the time that the query waits in a queue. */
  readonly deadlineMs: number;
  /** Interrupts the query when aborted. */
  readonly signal?: AbortSignal;
}

/** The rows of a query, with the log index, the revision and the log time at which they were read. */
export interface SqlReadResult extends SqlTable {
  readonly appliedIndex: LogIndex;
  readonly revision: Revision;
  readonly logTimeMs: number;
}

/** Runs SQL queries on the replicated state, concurrently with `apply`. */
export interface SqlReader {
  /** @throws AspenError as `SqlStore.query` does; retryable `unavailable` while the state is being replaced */
  read(reading: SqlReading): Promise<SqlReadResult>;
}
