/**
 * A kernel lock on an empty file, for one writer or for any number of readers. SQLite takes one on any file, within a
 * process and between processes, without writing to it. Under POSIX, closing any handle to the file releases that lock,
 * so a writer also holds an `flock` (see `claim.ts`).
 */
import { access, constants } from "node:fs/promises";
import { addClaim } from "./add-claim.ts";
import { takeClaim } from "./claim.ts";
import type { SqlDatabase } from "../checked-table/sql-database.ts";
import { createEmptyFile } from "../durable-file.ts";
import { systemErrorCode } from "../file-access.ts";
import { retryLock } from "./retry-lock.ts";

/** Opens an existing file with better-sqlite3, which this package does not load, and with a `timeout` of 0. */
type OpenLockFile = (path: string, isReadOnly: boolean) => LockFile;
type LockFile = Pick<SqlDatabase, "exec"> & { close(): unknown };

/**
 * Locks out writers and readers. Creates the file when it is missing.
 * @returns a function that releases the lock; `undefined` when the file is still locked after `timeoutMs`
 */
export async function lockFile(path: string, open: OpenLockFile, timeoutMs = 0): Promise<(() => void) | undefined> {
  createEmptyFile(path);
  return retryLock(timeoutMs, () =>
    // The journal in memory keeps SQLite from creating a journal file next to the lock file.
    addClaim(`${path}-claim`, take(open(path, false), "PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE")),
  );
}

/** Locks out writers. The file must exist. @returns `undefined` when a writer has locked it */
export function lockFileForReading(path: string, open: OpenLockFile): (() => void) | undefined {
  return take(open(path, true), "BEGIN; SELECT count(*) FROM sqlite_schema");
}

/**
 * Whether a writer holds the file's `flock`, even if it has lost its POSIX lock. Returns `false` if that lock's file is
 * missing or not writable.
 */
export async function isFileClaimed(path: string): Promise<boolean> {
  if ((await access(`${path}-claim`, constants.W_OK).catch(systemErrorCode)) !== undefined) return false;
  const release = await takeClaim(`${path}-claim`, true);
  release?.();
  return release === undefined;
}

function take(file: LockFile, statements: string): (() => void) | undefined {
  try {
    file.exec(statements);
    return () => void file.close();
  } catch (error) {
    file.close();
    if (systemErrorCode(error).startsWith("SQLITE_BUSY")) return undefined;
    throw error;
  }
}
