/**
 * Rows in SQLite. A commit writes to the write-ahead log without a sync, so that it does not hold up the event loop;
 * `flush` syncs the log on a thread of Node.js, once for all commits before it. Keeps DS1 and DS2 of SPEC.md.
 */
import { open, rm, type FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import { AspenError } from "@aspenjs/api";
import { makeDirectory, PRIVATE_FILE_MODE, syncDirectory, systemErrorCode } from "@aspenjs/api/fs";
import BetterSqlite3, { type Database, type Statement } from "better-sqlite3";
import type { RowRange, SortedRow, SortedStore } from "../ports/sorted-store.ts";

/** `PRAGMA application_id`: "AspD" */
const APPLICATION_ID = 0x41737044;
const FORMAT_VERSION = 1;
const FULL_CODES: ReadonlySet<string> = new Set(["ENOSPC", "EDQUOT", "EFBIG", "SQLITE_FULL"]);

const SCHEMA = `
  CREATE TABLE rows (key BLOB PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;
  PRAGMA application_id = ${APPLICATION_ID};
  PRAGMA user_version = ${FORMAT_VERSION};
`;

export class SqliteStore implements SortedStore {
  readonly #database: Database;
  readonly #log: FileHandle;
  readonly #get: Statement<[Uint8Array], { readonly value: Buffer }>;
  readonly #ascending: Statement<[Uint8Array, Uint8Array, number], SortedRow>;
  readonly #descending: Statement<[Uint8Array, Uint8Array, number], SortedRow>;
  readonly #put: Statement<[Uint8Array, Uint8Array]>;
  readonly #delete: Statement<[Uint8Array]>;
  #isChanged = false;
  #flushing: Promise<void> = Promise.resolve();
  #fault: Error | undefined;

  private constructor(database: Database, log: FileHandle) {
    this.#database = database;
    this.#log = log;
    const range = "SELECT key, value FROM rows WHERE key >= ? AND key < ? ORDER BY key";
    this.#get = database.prepare("SELECT value FROM rows WHERE key = ?");
    this.#ascending = database.prepare(`${range} LIMIT ?`);
    this.#descending = database.prepare(`${range} DESC LIMIT ?`);
    this.#put = database.prepare("INSERT OR REPLACE INTO rows (key, value) VALUES (?, ?)");
    this.#delete = database.prepare("DELETE FROM rows WHERE key = ?");
  }

  /** @throws AspenError `conflict` if it is open already, `disk_full`, `corrupt`, or `unsupported` for a later format */
  static async open(path: string): Promise<SqliteStore> {
    let database: Database | undefined;
    try {
      await makeDirectory(dirname(path));
      // Not opened if it exists: closing a handle would release the lock that this process may have on it.
      await open(path, "wx", PRIVATE_FILE_MODE).then((handle) => handle.close(), ignoreExisting);
      database = new BetterSqlite3(path, { timeout: 0 });
      // Holds the lock of the file until the process ends, so that there is one writer.
      database.pragma("locking_mode = EXCLUSIVE");
      database.pragma("journal_mode = WAL");
      database.pragma("synchronous = NORMAL");
      prepareFormat(database);
      const log = await open(`${path}-wal`, "r+");
      await log.sync();
      await syncDirectory(dirname(path));
      return new SqliteStore(database, log);
    } catch (error) {
      database?.close();
      throw storageError(error);
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return onDisk(() => this.#get.get(key)?.value);
  }

  range({ from, before, limit, isDescending = false }: RowRange): readonly SortedRow[] {
    return onDisk(() => (isDescending ? this.#descending : this.#ascending).all(from, before, limit));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    onDisk(() => this.#put.run(key, value));
  }

  delete(key: Uint8Array): void {
    onDisk(() => this.#delete.run(key));
  }

  transaction<Result>(run: () => Result): Result {
    this.#isChanged = true;
    return onDisk(() => this.#database.transaction(run)());
  }

  /** A failed sync is not repeated: the system may have dropped what it could not write. */
  async flush(): Promise<void> {
    // The sync under way may have begun before the newest commit.
    await this.#flushing;
    if (this.#fault !== undefined) throw this.#fault;
    if (!this.#isChanged) return this.#flushing;
    this.#isChanged = false;
    this.#flushing = this.#log.datasync().catch((error: unknown) => {
      this.#fault = storageError(error);
      throw this.#fault;
    });
    return this.#flushing;
  }

  async copyTo(path: string): Promise<void> {
    try {
      const file = await open(path, "wx", PRIVATE_FILE_MODE);
      try {
        await this.#database.backup(path);
        await file.sync();
      } catch (error) {
        await rm(path, { force: true });
        throw error;
      } finally {
        await file.close();
      }
      await syncDirectory(dirname(path));
    } catch (error) {
      throw storageError(error);
    }
  }

  async close(): Promise<void> {
    await this.#flushing.catch(() => {});
    this.#database.close();
    await this.#log.close();
  }
}

function prepareFormat(database: Database): void {
  const version = database.pragma("user_version", { simple: true });
  const tables = database.prepare("SELECT count(*) FROM sqlite_schema").pluck().get();
  if (tables === 0) {
    database.transaction(() => database.exec(SCHEMA))();
  } else if (database.pragma("application_id", { simple: true }) !== APPLICATION_ID) {
    throw new AspenError("conflict", "the file is a database, but not a document");
  } else if (version !== FORMAT_VERSION) {
    throw new AspenError("unsupported", "a newer release wrote this document. Upgrade to open it");
  }
}

function ignoreExisting(error: unknown): void {
  if (systemErrorCode(error) !== "EEXIST") throw error;
}

function onDisk<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw storageError(error);
  }
}

/** A failed disk operation as callers see it. Bugs and errors that have a code already stay as they are. */
function storageError(error: unknown): Error {
  if (!(error instanceof Error)) return new Error("the disk of the document failed", { cause: error });
  const code = systemErrorCode(error);
  if (error instanceof AspenError || code === "") return error;
  const { message } = error;
  if (FULL_CODES.has(code)) {
    return new AspenError("disk_full", `the disk of the document is full: ${message}`, { cause: error });
  }
  if (code.startsWith("SQLITE_CORRUPT") || code === "SQLITE_NOTADB") {
    return new AspenError("corrupt", `the document is damaged: ${message}`, { cause: error });
  }
  if (code.startsWith("SQLITE_BUSY")) {
    return new AspenError("conflict", "the document is open already, in this process or another", { cause: error });
  }
  if (code === "EEXIST") return new AspenError("conflict", `the file exists already: ${message}`, { cause: error });
  return new AspenError("internal", `the document cannot use its disk: ${message}`, { cause: error });
}
