/**
 * The catalog in SQLite.
 *
 * A commit writes to the write-ahead log without an fsync, which blocks the event loop for a fraction of a millisecond.
 * `flush` syncs the log on Node.js's thread pool, once for all commits before it. Checkpoints would block too, so a
 * worker thread of this package runs them.
 */
import type { FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import { AspenError } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import {
  open,
  PRIVATE_FILE_MODE,
  syncDirectory,
  systemErrorCode,
  withFullSync,
  type CheckedTable,
} from "@aspenjs/runtime/internal/fs";
import BetterSqlite3, { type Database } from "better-sqlite3";
import type { BlobHash } from "../hash/blob-hash.ts";
import type { BlobCatalog, BlobRecord, BlobTag, CatalogChange, CatalogPage } from "../ports/catalog.ts";
import { damagedCatalogError, openTable } from "./catalog-format.ts";
import { CatalogRows } from "./catalog-rows.ts";

const BUSY_TIMEOUT_MS = 5_000;
/** A checkpoint copies the write-ahead log into the database after about this many bytes were logged. */
const CHECKPOINT_BYTES = 8 * 1_048_576;
/**
 * About how many bytes one change of the catalog adds to SQLite's write-ahead log, without the blob's content. It is
 * three pages of 4 KiB, for the blob's row, the row that names the blob's file, and the row that counts commits.
 */
const CHANGE_BYTES = 12_288;
/** The SQLite codes that mean damage. The statements are fixed and valid, so only a damaged file makes them fail. */
const DAMAGE_CODES = /^SQLITE_(CORRUPT|NOTADB|CONSTRAINT|TOOBIG|ERROR$)/;

export class SqliteCatalog implements BlobCatalog {
  readonly #database: Database;
  readonly #log: FileHandle;
  readonly #table: CheckedTable;
  readonly #rows: CatalogRows;
  #isChanged = false;
  #flushing: Promise<void> | undefined;
  #fault: AspenError | undefined;
  readonly #checkpoint: () => Promise<void>;
  #checkpointing: Promise<void> | undefined;
  #loggedBytes = 0;

  private constructor(
    database: Database,
    { table, rows }: { readonly table: CheckedTable; readonly rows: CatalogRows },
    log: FileHandle,
    checkpoint: () => Promise<void>,
  ) {
    this.#checkpoint = checkpoint;
    this.#database = database;
    this.#log = log;
    this.#table = table;
    this.#rows = rows;
  }

  /**
   * Opens or creates the catalog, and verifies all records and tags.
   * @param checkpoint runs `checkpointDatabase` on another thread
   */
  static async open(path: string, checkpoint: () => Promise<void>): Promise<SqliteCatalog> {
    await (await open(path, "a", PRIVATE_FILE_MODE)).close();
    const database = withFullSync(new BetterSqlite3(path, { timeout: BUSY_TIMEOUT_MS }));
    try {
      database.pragma("journal_mode = WAL");
      database.pragma("synchronous = NORMAL");
      database.pragma("wal_autocheckpoint = 0");
      const table = openTable(database);
      const rows = new CatalogRows(database, table);
      rows.verify();
      await syncDirectory(dirname(path));
      return new SqliteCatalog(database, { table, rows }, await open(`${path}-wal`, "r+"), checkpoint);
    } catch (error) {
      database.close();
      throw damageOrSame(error);
    }
  }

  find(hash: BlobHash): BlobRecord | undefined {
    return checked(() => this.#rows.find(hash));
  }

  list(page: CatalogPage): readonly BlobRecord[] {
    return checked(() => this.#rows.list(page));
  }

  inlineContent(hash: BlobHash): Uint8Array {
    return checked(() => this.#rows.inlineContent(hash));
  }

  hasFile(file: string): boolean {
    return checked(() => this.#rows.hasFile(file));
  }

  findTag(name: string): BlobTag | undefined {
    return checked(() => this.#rows.findTag(name));
  }

  listTags(prefix: string, page: CatalogPage): readonly BlobTag[] {
    return checked(() => this.#rows.listTags(prefix, page));
  }

  write(changes: readonly CatalogChange[]): void {
    if (this.#fault !== undefined) throw this.#fault;
    this.#isChanged = true;
    checked(() => this.#table.transaction(() => changes.forEach((change) => this.#rows.apply(change))));
    for (const change of changes) {
      this.#loggedBytes += CHANGE_BYTES + (change.kind === "put" ? (change.content?.byteLength ?? 0) : 0);
    }
    if (this.#loggedBytes > CHECKPOINT_BYTES && this.#checkpointing === undefined) this.#startCheckpoint();
  }

  /**
   * Makes all commits durable. A failed fsync fails the catalog for good instead of being retried, because the system
   * may have dropped the data that it could not write.
   */
  async flush(): Promise<void> {
    // A sync that is under way may have begun before the newest commit, so wait for it and then check again.
    await this.#flushing;
    if (this.#fault !== undefined) throw this.#fault;
    if (!this.#isChanged) return this.#flushing;
    this.#isChanged = false;
    const { commitCount } = this.#table;
    this.#flushing = this.#log
      .datasync()
      .then(() => this.#table.noteSynced(commitCount))
      .catch((error: unknown) => {
        this.#fault = new AspenError("internal", "the catalog of the blob store cannot be synced", { cause: error });
        throw this.#fault;
      });
    return this.#flushing;
  }

  async close(): Promise<void> {
    await this.#flushing?.catch(() => {});
    await this.#checkpointing;
    this.#database.close();
    await this.#log.close();
    this.#table.close();
  }

  /**
   * Starts a checkpoint in the background. A failure is ignored, because the log then only grows until the next one.
   */
  #startCheckpoint(): void {
    this.#loggedBytes = 0;
    this.#checkpointing = this.#checkpoint()
      .catch(() => {})
      .finally(() => {
        this.#checkpointing = undefined;
      });
  }
}

function checked<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw damageOrSame(error);
  }
}

function damageOrSame(error: unknown): unknown {
  const isDamage = isError(error) && DAMAGE_CODES.test(systemErrorCode(error));
  return isDamage ? damagedCatalogError(error.message, error) : error;
}
