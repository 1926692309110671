/**
 * The statements that write everything but the entries. The event loop binds their values, and another thread runs them.
 * The files that `migrations/` reads contain their names and values, so those must not change.
 */
import type { Database, Statement } from "better-sqlite3";
import { CorruptStateError } from "../sqlite-fault.ts";

export type Cell = string | number | null | Uint8Array;

interface StatementText {
  readonly sql: string;
  /**
   * The error message for when the statement does not change exactly one row. Without it, any number of rows is right.
   */
  readonly problem?: string;
}

/**
 * The sum of the checksums of all sessions and leases. The summary stores it, so that a missing or outdated row is
 * noticed.
 */
export const ROW_SUM = "(SELECT total(crc32) FROM sessions) + (SELECT total(crc32) FROM leases)";

const STATEMENTS = {
  saveApplied: {
    sql:
      "UPDATE applied SET log_term = ?, log_index = ?, revision = ?, log_time_ms = ?, leases_extended_at_ms = ?, " +
      "crc32 = ? WHERE id = 1 AND log_index = ?",
    // If the stored index is not the expected one, another process has applied entries, which must not be applied
    // twice.
    problem: "another process has changed the state",
  },
  saveMembership: { sql: "UPDATE membership SET content = ?, crc32 = ? WHERE id = 1" },
  addChanges: { sql: "INSERT INTO changes (revision, log_time_ms, crc32, content) VALUES (?, ?, ?, ?)" },
  deleteChangesBelow: { sql: "DELETE FROM changes WHERE revision < ?" },
  addChunk: { sql: "INSERT INTO change_chunks (last_revision, crc32, content) VALUES (?, ?, ?)" },
  deleteChunksBelow: { sql: "DELETE FROM change_chunks WHERE last_revision < ?" },
  saveSession: {
    sql:
      "INSERT INTO sessions (session_id, content, crc32) VALUES (?, ?, ?) " +
      "ON CONFLICT (session_id) DO UPDATE SET content = excluded.content, crc32 = excluded.crc32",
  },
  deleteSession: { sql: "DELETE FROM sessions WHERE session_id = ?" },
  saveLease: {
    sql:
      "INSERT INTO leases (lease_id, ttl_ms, deadline_ms, is_owned_by_key, crc32) VALUES (?, ?, ?, ?, ?) " +
      "ON CONFLICT (lease_id) DO UPDATE SET ttl_ms = excluded.ttl_ms, deadline_ms = excluded.deadline_ms, " +
      "is_owned_by_key = excluded.is_owned_by_key, crc32 = excluded.crc32",
  },
  deleteLease: { sql: "DELETE FROM leases WHERE lease_id = ?" },
  saveSummary: { sql: `INSERT OR REPLACE INTO summary (id, crc32, row_sum) VALUES (1, ?, ${ROW_SUM})` },
} as const satisfies Record<string, StatementText>;

type StatementName = keyof typeof STATEMENTS;
export type BoundStatement = readonly [StatementName, ...Cell[]];

export function isStatementName(name: unknown): name is StatementName {
  return typeof name === "string" && Object.hasOwn(STATEMENTS, name);
}

/**
 * Returns a function that runs a statement, and prepares each kind only once. It throws CorruptStateError or
 * SqliteError.
 */
export function statementRunner(database: Database): (statement: BoundStatement) => void {
  const prepared: Partial<Record<StatementName, Statement<Cell[]>>> = {};
  return ([name, ...cells]) => {
    const { sql, problem }: StatementText = STATEMENTS[name];
    const { changes } = (prepared[name] ??= database.prepare<Cell[]>(sql)).run(...cells);
    if (problem !== undefined && changes !== 1) throw new CorruptStateError(problem);
  };
}
