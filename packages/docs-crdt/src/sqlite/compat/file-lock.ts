import type { Database } from "better-sqlite3";

/**
 * Keeps SQLite's own lock on the file until the database closes. Releases up to 0.3.0 do not check the claim file, so
 * only this lock tells them that the document is in use. Call it before the journal mode is set.
 */
export function keepFileLocked(database: Database): void {
  database.pragma("locking_mode = EXCLUSIVE");
}
