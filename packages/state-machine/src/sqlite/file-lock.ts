/**
 * Locks a directory by a kernel lock on an empty file in it, for one writer or for any number of readers. The lock ends
 * with its process, even after `kill -9`.
 *
 * Node.js has no such lock. SQLite takes one on any file, within a process and between processes, without writing to
 * it. No other code may open the file while it is locked: under POSIX, closing any handle to it would release the lock.
 */
import { closeSync, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { PRIVATE_FILE_MODE, systemErrorCode } from "@aspenjs/api/fs";
import { SqliteError, type Database } from "better-sqlite3";
import { openLockFile } from "./database/open-database.ts";

const PAUSE_MS = 100;
/** The journal in memory keeps SQLite from creating a journal file next to the lock file. */
const WRITER_STATEMENTS = "PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE";
const READER_STATEMENTS = "BEGIN; SELECT count(*) FROM sqlite_schema";

export class FileLock {
  readonly #database: Database;

  private constructor(database: Database) {
    this.#database = database;
  }

  /**
   * Locks out writers and readers. Creates the file when it is missing.
   * @param patienceMs how long to wait for an earlier owner that is about to end
   * @returns `undefined` when the file is still locked then
   */
  static async forWriting(path: string, patienceMs: number): Promise<FileLock | undefined> {
    createIfMissing(path);
    for (let waitedMs = 0; ; waitedMs += PAUSE_MS) {
      const lock = FileLock.#take(path, WRITER_STATEMENTS, false);
      if (lock !== undefined || waitedMs >= patienceMs) return lock;
      await sleep(PAUSE_MS);
    }
  }

  /** Locks out writers. The file must exist. @returns `undefined` when a writer has locked it */
  static forReading(path: string): FileLock | undefined {
    return FileLock.#take(path, READER_STATEMENTS, true);
  }

  static #take(path: string, statements: string, isReadOnly: boolean): FileLock | undefined {
    const database = openLockFile(path, isReadOnly);
    try {
      database.exec(statements);
      return new FileLock(database);
    } catch (error) {
      database.close();
      if (error instanceof SqliteError && error.code.startsWith("SQLITE_BUSY")) return undefined;
      throw error;
    }
  }

  release(): void {
    this.#database.close();
  }
}

/**
 * Does not open an existing file: this process may have locked it. The handle of a new file is closed within the same
 * turn of the event loop, before other code of this process can lock the file.
 */
function createIfMissing(path: string): void {
  try {
    closeSync(openSync(path, "wx", PRIVATE_FILE_MODE));
  } catch (error) {
    if (systemErrorCode(error) !== "EEXIST") throw error;
  }
}
