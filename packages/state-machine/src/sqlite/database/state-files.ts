/** Replaces and removes the files of a database that no connection has open. */
import { dirname } from "node:path";
import { outlastShortage, renameOver, rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";

/**
 * Replaces the state file by the new file that was prepared at `stagedPath`. The caller has emptied the WAL, so a crash
 * before the rename leaves the old state whole. The old WAL must be gone durably before the new state gets its name,
 * and that name must be durable before SQLite creates files next to it: SQLite would apply the files of one state to
 * the other.
 */
export async function swapState(databasePath: string): Promise<void> {
  for (const suffix of ["-wal", "-shm"]) await rm(`${databasePath}${suffix}`, { force: true });
  await outlastShortage(() => syncDirectory(dirname(databasePath)));
  await renameOver(stagedPath(databasePath), databasePath);
  await outlastShortage(() => syncDirectory(dirname(databasePath)));
}

export function stagedPath(databasePath: string): string {
  return `${databasePath}.staged`;
}

/** Removes a database file, and the journal, WAL and shared-memory files that a crash may have left next to it. */
export async function removeDatabase(path: string): Promise<void> {
  for (const suffix of ["", "-journal", "-wal", "-shm"]) await rm(`${path}${suffix}`, { force: true });
}

/** Closes the connection after its use. */
export function withDatabase<Result>(database: Database, use: (database: Database) => Result): Result {
  try {
    return use(database);
  } finally {
    database.close();
  }
}
