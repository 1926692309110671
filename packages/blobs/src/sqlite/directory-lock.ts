/**
 * One owner of a directory at a time, in this process or another. Node.js has no file locks, but SQLite takes one on any
 * file. It ends with the process, even after `kill -9`.
 */
import { open } from "node:fs/promises";
import { AspenError } from "@aspenjs/api";
import { PRIVATE_FILE_MODE } from "@aspenjs/api/fs";
import BetterSqlite3, { SqliteError } from "better-sqlite3";

/** @returns a function that releases the lock */
export async function lockDirectory(path: string): Promise<() => void> {
  // Not opened if it exists: closing a handle would release the lock that this process may have on it.
  await open(path, "wx", PRIVATE_FILE_MODE).then((handle) => handle.close(), ignoreExisting);
  const database = new BetterSqlite3(path, { timeout: 0 });
  try {
    // The journal in memory keeps SQLite from creating one next to the file.
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    return () => database.close();
  } catch (error) {
    database.close();
    if (error instanceof SqliteError && error.code.startsWith("SQLITE_BUSY")) {
      throw new AspenError("conflict", "the blob store is open already, in this process or another", { cause: error });
    }
    throw error;
  }
}

function ignoreExisting(error: NodeJS.ErrnoException): void {
  if (error.code !== "EEXIST") throw error;
}
