import { open, PRIVATE_FILE_MODE, startSqlite, withFullSync } from "@aspenjs/runtime/internal/fs";
import BetterSqlite3, { SqliteError, type Database } from "better-sqlite3";

const NODE_MAJOR_MIN = 22;
const BUSY_TIMEOUT_MS = 5_000;
/**
 * The size of SQLite's page cache. A larger one would not pay, because every flush invalidates it for other
 * connections.
 */
const CACHE_KIBIBYTES = 8_192;
/** The page cache of a flush is smaller, because a flush visits the pages in order and seldom returns to one. */
const FLUSH_CACHE_KIBIBYTES = 4_096;
/**
 * The page size of a new file; an existing one keeps its own. SQLite needs four system calls to store a page of any size.
 * With its default of 4 KiB, large flushes take a quarter longer.
 */
const PAGE_BYTES = 16_384;

/** On an older Node.js, the native binding ends the process without an error when the first database is opened. */
export function assertNodeVersion(version: string): void {
  const major = Number(version.split(".")[0]);
  if (!(major >= NODE_MAJOR_MIN)) {
    throw new Error(`the SQLite state machine needs Node.js ${NODE_MAJOR_MIN} or newer, not ${version}`);
  }
}

/**
 * Creates the file for its owner alone, unless it exists. SQLite would create it with the default mode of the process.
 */
export async function createPrivateFile(path: string): Promise<void> {
  const handle = await open(path, "a", PRIVATE_FILE_MODE);
  await handle.close();
}

/**
 * Opens a connection that may write. With `synchronous = NORMAL` a commit is not synced. A power cut may lose the
 * newest commits, never one from the middle, and the machine applies them again from the log. Automatic checkpoints are
 * off, because a worker thread runs them.
 */
export function openWriter(path: string): Database {
  const database = openAny(path, {});
  try {
    database.pragma(`page_size = ${PAGE_BYTES}`);
    const mode = database.pragma("journal_mode = WAL", { simple: true });
    if (mode !== "wal") throw new SqliteError("the file system does not support a write-ahead log", "SQLITE_CANTOPEN");
    database.pragma("synchronous = NORMAL");
    database.pragma("wal_autocheckpoint = 0");
    database.pragma(`cache_size = -${CACHE_KIBIBYTES}`);
    database.pragma("temp_store = MEMORY");
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Moves the whole WAL into the database file, durably, and truncates it. */
export function emptyWal(database: Database): void {
  const busy = database.pragma("wal_checkpoint(TRUNCATE)", { simple: true });
  if (busy !== 0) throw new SqliteError("another connection holds the WAL", "SQLITE_BUSY");
}

/** Opens a further connection to a state file that is already open, for flushes, checkpoints and long reads. */
export function openBeside(path: string, setUp = ""): Database {
  const database = openAny(path, { fileMustExist: true });
  try {
    database.pragma("synchronous = NORMAL");
    database.pragma("wal_autocheckpoint = 0");
    database.exec(setUp);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/**
 * Opens the connection for a flush. It has all its files open on return, so a shortage of file descriptors cannot abort
 * the transaction later. The `DELETE` changes nothing, but fails if SQLite has silently opened the file read-only, as
 * it does when its first attempt gets no descriptor.
 */
export function openFlusher(path: string): Database {
  return openBeside(
    path,
    `PRAGMA temp_store = MEMORY; PRAGMA cache_size = -${FLUSH_CACHE_KIBIBYTES}; DELETE FROM applied WHERE 0`,
  );
}

/**
 * Opens a file that is being built, without a journal or syncs. The file is useless until it is complete and synced.
 */
export function openBuilder(path: string): Database {
  const database = openAny(path, {});
  database.pragma(`page_size = ${PAGE_BYTES}`);
  // In the defensive mode of the driver, SQLite ignores this pragma and copies every page that changes to a journal.
  database.unsafeMode(true).pragma("journal_mode = OFF");
  database.unsafeMode(false);
  database.pragma("synchronous = OFF");
  database.pragma(`cache_size = -${CACHE_KIBIBYTES}`);
  return database;
}

/** Opens a read-only connection for the SQL queries of users. Temporary tables are in memory. */
export function openReader(path: string): Database {
  const database = openAny(path, { fileMustExist: true, readonly: true });
  try {
    database.pragma("temp_store = MEMORY");
    database.pragma(`cache_size = -${CACHE_KIBIBYTES}`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** An empty database in memory. */
export function openEmpty(): Database {
  return openAny(":memory:", {});
}

/** Opens a file read-only. It is for files that no connection writes to, such as a snapshot. */
export function openFinished(path: string): Database {
  return openAny(path, { fileMustExist: true, readonly: true });
}

/**
 * Opens an empty file that only serves as a lock. If the file is locked, SQLite reports that at once, without waiting.
 */
export function openLockFile(path: string, isReadOnly: boolean): Database {
  assertNodeVersion(process.versions.node);
  return startSqlite(() => new BetterSqlite3(path, { fileMustExist: true, readonly: isReadOnly, timeout: 0 }));
}

function openAny(path: string, options: BetterSqlite3.Options): Database {
  assertNodeVersion(process.versions.node);
  const database = withFullSync(startSqlite(() => new BetterSqlite3(path, { ...options, timeout: BUSY_TIMEOUT_MS })));
  database.pragma("cell_size_check = ON");
  database.pragma("trusted_schema = OFF");
  return database;
}
