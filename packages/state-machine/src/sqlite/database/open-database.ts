import { open } from "node:fs/promises";
import { assertSqliteCanRun, PRIVATE_FILE_MODE, withFullSync } from "@aspenjs/runtime/internal/fs";
import BetterSqlite3, { SqliteError, type Database } from "better-sqlite3";

const NODE_MAJOR_MIN = 22;
const BUSY_TIMEOUT_MS = 5_000;
/** Every flush makes the pages in the cache of another connection invalid, so a large one does not pay. */
const CACHE_KIBIBYTES = 8_192;
/** A flush visits the pages in order, and seldom returns to one. */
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
 * The connection that writes. With `synchronous = NORMAL` a commit is not synced. A power cut may lose the newest
 * commits, never one from the middle, and the machine applies them again from the log. The maintenance runs the
 * checkpoints.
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

/** Moves everything into the database file, durably. */
export function emptyWal(database: Database): void {
  const busy = database.pragma("wal_checkpoint(TRUNCATE)", { simple: true });
  if (busy !== 0) throw new SqliteError("another connection holds the WAL", "SQLITE_BUSY");
}

/** Another connection to a file that a writer has open, for checkpoints and long reads. */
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
 * Has all its files when it returns, so that no shortage of descriptors can end a transaction. The empty change fails if
 * SQLite has silently opened the file for reading only, as it does when its first attempt gets no descriptor.
 */
export function openFlusher(path: string): Database {
  return openBeside(
    path,
    `PRAGMA temp_store = MEMORY; PRAGMA cache_size = -${FLUSH_CACHE_KIBIBYTES}; DELETE FROM applied WHERE 0`,
  );
}

/** For a new file that is of no use before it is complete and synced. */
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

/** For queries of users: nothing can be written, and temporary tables are in memory. */
export function openReader(path: string, prepare: (database: Database) => void): Database {
  const database = openAny(path, { fileMustExist: true, readonly: true });
  try {
    database.pragma("temp_store = MEMORY");
    database.pragma(`cache_size = -${CACHE_KIBIBYTES}`);
    prepare(database);
    database.pragma("query_only = ON");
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

/** A file that no connection writes to, such as a snapshot. */
export function openFinished(path: string): Database {
  return openAny(path, { fileMustExist: true, readonly: true });
}

/** An empty file that only serves as a lock. A locked file is reported at once, without a wait. */
export function openLockFile(path: string, isReadOnly: boolean): Database {
  assertNodeVersion(process.versions.node);
  assertSqliteCanRun();
  return new BetterSqlite3(path, { fileMustExist: true, readonly: isReadOnly, timeout: 0 });
}

function openAny(path: string, options: BetterSqlite3.Options): Database {
  assertNodeVersion(process.versions.node);
  assertSqliteCanRun();
  const database = withFullSync(new BetterSqlite3(path, { ...options, timeout: BUSY_TIMEOUT_MS }));
  database.pragma("cell_size_check = ON");
  database.pragma("trusted_schema = OFF");
  return database;
}
