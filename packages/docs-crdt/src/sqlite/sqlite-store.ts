/**
 * Stores the rows of a document in SQLite. A commit writes to the write-ahead log without an fsync, so that it does not
 * block the event loop. `flush` then syncs the log on Node.js's thread pool, once for all commits before it. Rows are
 * in key order (DS1 of SPEC.md), transactions are atomic and durable after `flush` (DS2), and every row that is read is
 * verified by a checksum (DS4).
 */
import { stat, type FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import { setImmediate as nextTick } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { A_BOOLEAN, A_FUNCTION, anExactObject, optional, SerialQueue } from "@aspenjs/runtime/internal";
import {
  CheckedTable,
  copyFile,
  createEmptyFile,
  makeDirectory,
  open,
  PRIVATE_FILE_MODE,
  rm,
  startSqlite,
  syncDirectory,
  systemErrorCode,
  withFullSync,
} from "@aspenjs/runtime/internal/fs";
import { takeClaim } from "@aspenjs/runtime/internal/locks";
import { findOutputTarget } from "@aspenjs/runtime/internal/output";
import type { RowRange, SortedRow, SortedStore } from "../ports/sorted-store.ts";
import { LAST } from "../rows/byte-order.ts";
import { A_ROW_RANGE, SOME_BYTES } from "../rows/row-arguments.ts";
import { damagedError, openAlreadyError, storageError } from "./document-error.ts";
import { openTable } from "./file-format.ts";
import { A_PATH } from "./path-arguments.ts";
import BetterSqlite3, { type Database } from "better-sqlite3";

/** Only files up to this size are rewritten with `VACUUM` to wipe deleted rows, because it blocks the event loop. */
const REWRITTEN_BYTES_MAX = 8 * 1_048_576;

const OPTIONS = anExactObject({ isDirectoryLocked: optional(A_BOOLEAN) });

/**
 * Runs the opening and closing of files one at a time. SQLite calls fsync on the event loop for both, and hundreds of
 * those in a row would make a node miss its heartbeats. Each task ends with asynchronous I/O, so the event loop runs
 * before the next one.
 */
const blockingTasks = /* @__PURE__ */ new SerialQueue();

/** Keeps the rows of a document in an SQLite file. A commit is durable after the next `flush`. */
export class SqliteStore implements SortedStore {
  readonly #database: Database;
  readonly #table: CheckedTable;
  readonly #log: FileHandle;
  readonly #unlock: () => void;
  #flushedCount: number;
  #flushing: Promise<void> = Promise.resolve();
  #fault: Error | undefined;
  #damage: AspenError | undefined;
  #usedBytes = 0;
  #isErasing = false;

  private constructor(database: Database, table: CheckedTable, log: FileHandle, unlock: () => void) {
    this.#database = database;
    this.#table = table;
    this.#flushedCount = table.commitCount;
    this.#log = log;
    this.#unlock = unlock;
  }

  /** @throws AspenError `conflict` if it is open already, `disk_full`, `corrupt`, or `unsupported` for a later format */
  static async open(namedPath: string, options: { readonly isDirectoryLocked?: boolean } = {}): Promise<SqliteStore> {
    A_PATH(namedPath, "path");
    OPTIONS(options, "options");
    let database: Database | undefined;
    let log: FileHandle | undefined;
    let unlock: (() => void) | undefined;
    try {
      await makeDirectory(dirname(namedPath));
      const path = await databasePath(namedPath);
      // The claim file is locked before SQLite opens the database. Otherwise SQLite would take the write-ahead log away
      // from a process that still uses the database but has lost SQLite's own file lock.
      unlock = options.isDirectoryLocked === true ? () => {} : await takeClaim(`${path}-claim`);
      if (unlock === undefined) throw openAlreadyError();
      const opened = await blockingTasks.run(async () => {
        createEmptyFile(path);
        database = withFullSync(startSqlite(() => new BetterSqlite3(path, { timeout: 0 })));
        // SQLite keeps its own lock until the database closes, which excludes programs that do not check the claim file.
        // This must precede the journal mode.
        database.pragma("locking_mode = EXCLUSIVE");
        database.pragma("journal_mode = WAL");
        database.pragma("synchronous = NORMAL");
        const table = openTable(database);
        log = await open(`${path}-wal`, "r+");
        return { database, table, log };
      });
      await opened.log.sync();
      await syncDirectory(dirname(path));
      return new SqliteStore(opened.database, opened.table, opened.log, unlock);
    } catch (error) {
      database?.close();
      unlock?.();
      await log?.close();
      throw storageError(error);
    }
  }

  get damage(): AspenError | undefined {
    return this.#damage;
  }

  /** The size of the file without its free pages. Once the store is closed or cannot tell, the last known size. */
  get usedBytes(): number {
    if (!this.#database.open) return this.#usedBytes;
    const numberOf = (pragma: string): number => Number(this.#database.pragma(pragma, { simple: true }));
    try {
      this.#usedBytes = (numberOf("page_count") - numberOf("freelist_count")) * numberOf("page_size");
    } catch (error) {
      this.#noteFailure(error);
    }
    return this.#usedBytes;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    SOME_BYTES(key, "key");
    return this.#onDisk(() => this.#table.get(key));
  }

  range(range: RowRange): readonly SortedRow[] {
    A_ROW_RANGE(range, "range");
    const limit = Math.min(range.limit, Number.MAX_SAFE_INTEGER);
    return this.#onDisk(() => this.#table.range(limit === range.limit ? range : { ...range, limit }));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    SOME_BYTES(key, "key");
    SOME_BYTES(value, "value");
    this.#change(() => this.#table.put(key, value));
  }

  delete(key: Uint8Array): void {
    SOME_BYTES(key, "key");
    this.#change(() => this.#table.delete(key));
  }

  transaction<Result>(run: () => Result): Result {
    A_FUNCTION(run, "run");
    return this.#onDisk(() => this.#table.transaction(run));
  }

  /** @internal */
  eraseDeleted(): void {
    this.#isErasing = true;
  }

  /**
   * Reads every row to verify its checksum.
   * @throws AspenError `corrupt`
   */
  async verify(): Promise<void> {
    const pages = this.#table.pages(LAST);
    while (this.#onDisk(() => pages.next()).done !== true) await nextTick();
  }

  /**
   * Makes all commits durable. A failed fsync fails the store for good instead of being retried, because the system may
   * have dropped the data that it could not write.
   */
  async flush(): Promise<void> {
    // A sync that is under way may have begun before the newest commit, so wait for it and then check again.
    await this.#flushing;
    if (this.#fault !== undefined) throw this.#fault;
    const { commitCount } = this.#table;
    if (commitCount === this.#flushedCount) return this.#flushing;
    this.#flushedCount = commitCount;
    this.#flushing = this.#log
      .datasync()
      .then(() => this.#table.noteSynced(commitCount))
      .then(() => this.#erase())
      .catch((error: unknown) => {
        this.#fault = storageError(error);
        throw this.#fault;
      });
    return this.#flushing;
  }

  async copyTo(path: string): Promise<void> {
    A_PATH(path, "path");
    try {
      const file = await open(path, "wx", PRIVATE_FILE_MODE);
      try {
        await this.#database.backup(path);
        await verifyCopy(path);
        await file.sync();
      } catch (error) {
        await rm(path, { force: true });
        throw error;
      } finally {
        await file.close();
      }
      await syncDirectory(dirname(path));
    } catch (error) {
      throw this.#noteFailure(error);
    }
  }

  async close(): Promise<void> {
    await this.#flushing.catch(() => {});
    try {
      await blockingTasks.run(() => {
        this.#database.close();
        return this.#log.close();
      });
      this.#onDisk(() => this.#table.close());
    } finally {
      this.#unlock();
    }
  }

  /**
   * Wipes the remains of deleted rows from the files. SQLite zeroes a deleted row, but neither its frames in the
   * write-ahead log nor the places from which it had moved that row.
   */
  #erase(): void {
    if (!this.#isErasing || !this.#database.open || this.#damage !== undefined) return;
    try {
      // `VACUUM` works in memory, because a temporary file would hold the private keys of the document.
      if (this.usedBytes <= REWRITTEN_BYTES_MAX) this.#database.exec("PRAGMA temp_store = MEMORY; VACUUM");
      this.#database.pragma("wal_checkpoint(TRUNCATE)");
      this.#isErasing = false;
    } catch (error) {
      // A full disk is ignored here, because the commits are durable and the next flush tries to wipe again.
      if (!AspenError.isCode(this.#noteFailure(error), "disk_full")) throw error;
    }
  }

  /** Gives a change outside a transaction its own, because `flush` makes only commits durable. */
  #change(run: () => void): void {
    if (this.#database.inTransaction) this.#onDisk(run);
    else this.transaction(run);
  }

  #onDisk<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (error) {
      throw this.#noteFailure(error);
    }
  }

  #noteFailure(error: unknown): Error {
    const failure = storageError(error);
    if (failure instanceof AspenError && failure.code === "corrupt") this.#damage ??= failure;
    return failure;
  }
}

/**
 * Copies a closed file that has no write-ahead log, and verifies the copy. It does not sync.
 * @throws AspenError
 */
export async function copyClosedFile(from: string, to: string): Promise<void> {
  try {
    await copyFile(from, to);
    await verifyCopy(to);
  } catch (error) {
    await rm(to, { force: true });
    throw storageError(error);
  }
}

/** Reads every row of a copied file, so that no damage reaches a backup. */
async function verifyCopy(path: string): Promise<void> {
  const database = withFullSync(startSqlite(() => new BetterSqlite3(path, { fileMustExist: true })));
  try {
    // In exclusive mode, SQLite does not need to create and map a shared-memory file.
    database.pragma("locking_mode = EXCLUSIVE");
    for (const _ of new CheckedTable(database, damagedError).pages(LAST)) await nextTick();
  } finally {
    database.close();
  }
}

/**
 * Resolves symbolic links in the path, because SQLite keeps its auxiliary files next to the link's target.
 * @throws AspenError
 */
async function databasePath(path: string): Promise<string> {
  const target = await findOutputTarget(path);
  if (target.kind === "file") return target.path;
  if (target.kind !== "missing") throw new AspenError("unsupported", `${path} is not a regular file; name one`);
  // Check that the file system allows `-journal`, the longest suffix that SQLite and the store add to the name.
  const problem = await stat(`${target.path}-journal`).then(() => "", systemErrorCode);
  if (problem !== "ENAMETOOLONG") return target.path;
  throw new AspenError("unsupported", `the files next to ${path} need 8 more characters; choose a shorter name`);
}
