/**
 * The catalog in SQLite.
 *
 * A commit writes to the write-ahead log without a sync, which takes the event loop a fraction of a millisecond. `flush`
 * syncs the log on a thread of Node.js, once for all commits before it. Checkpoints would block too, so a thread of
 * this package runs them.
 */
import { open, type FileHandle } from "node:fs/promises";
import { PRIVATE_FILE_MODE } from "@aspenjs/api/fs";
import { AspenError } from "@aspenjs/api";
import BetterSqlite3, { type Database, type Statement } from "better-sqlite3";
import { hashBytes, hashText, type BlobFormat, type BlobHash } from "../hash/blob-hash.ts";
import type { BlobCatalog, BlobPlace, BlobRecord, BlobTag, CatalogChange, CatalogPage } from "../ports/catalog.ts";
import { decodeRanges, encodeRanges } from "./range-row.ts";

const FORMAT_VERSION = 1;
const BUSY_TIMEOUT_MS = 5_000;
/** The write-ahead log is copied into the database after about this much. */
const CHECKPOINT_BYTES = 8 * 1_048_576;
/** What a change writes besides content: a page of the table and one of its index. */
const CHANGE_BYTES = 8_192;
/** No text has it, and every other character sorts before it. */
const LAST_CHARACTER = "\u{10ffff}";

/** The content comes last, so that the other columns are read without it. */
const SCHEMA = `
  CREATE TABLE blobs (
    hash BLOB PRIMARY KEY,
    byte_length INTEGER NOT NULL,
    place TEXT NOT NULL,
    file TEXT,
    path TEXT,
    modified_ms REAL,
    synced BLOB,
    touched BLOB,
    added_ms REAL NOT NULL,
    content BLOB
  ) STRICT;
  CREATE UNIQUE INDEX blob_files ON blobs (file) WHERE file IS NOT NULL;
  CREATE TABLE tags (name TEXT PRIMARY KEY, hash BLOB NOT NULL, format TEXT NOT NULL) STRICT, WITHOUT ROWID;
`;

interface BlobRow {
  readonly hash: Buffer;
  readonly byte_length: number;
  readonly place: BlobPlace["kind"];
  readonly file: string | null;
  readonly path: string | null;
  readonly modified_ms: number | null;
  readonly synced: Buffer | null;
  readonly touched: Buffer | null;
  readonly added_ms: number;
}

interface TagRow {
  readonly name: string;
  readonly hash: Buffer;
  readonly format: BlobFormat;
}

const BLOB_COLUMNS = "hash, byte_length, place, file, path, modified_ms, synced, touched, added_ms";

export class SqliteCatalog implements BlobCatalog {
  readonly #database: Database;
  readonly #log: FileHandle;
  readonly #statements: Statements;
  #isChanged = false;
  #flushing: Promise<void> | undefined;
  #fault: AspenError | undefined;
  readonly #checkpoint: () => Promise<void>;
  #checkpointing: Promise<void> | undefined;
  #loggedBytes = 0;

  private constructor(database: Database, log: FileHandle, checkpoint: () => Promise<void>) {
    this.#checkpoint = checkpoint;
    this.#database = database;
    this.#log = log;
    this.#statements = prepareStatements(database);
  }

  /** @param checkpoint runs `checkpointDatabase` on another thread */
  static async open(path: string, checkpoint: () => Promise<void>): Promise<SqliteCatalog> {
    await (await open(path, "a", PRIVATE_FILE_MODE)).close();
    const database = new BetterSqlite3(path, { timeout: BUSY_TIMEOUT_MS });
    try {
      database.pragma("journal_mode = WAL");
      database.pragma("synchronous = NORMAL");
      database.pragma("wal_autocheckpoint = 0");
      const version = database.pragma("user_version", { simple: true });
      if (version === 0) createTables(database);
      else if (version !== FORMAT_VERSION) {
        throw new AspenError("unsupported", `the blob store has format ${String(version)}: a newer release wrote it`);
      }
      return new SqliteCatalog(database, await open(`${path}-wal`, "r+"), checkpoint);
    } catch (error) {
      database.close();
      throw error;
    }
  }

  find(hash: BlobHash): BlobRecord | undefined {
    const row = this.#statements.find.get(hashBytes(hash));
    return row === undefined ? undefined : recordOf(row);
  }

  list({ after, count }: CatalogPage): readonly BlobRecord[] {
    return this.#statements.list.all(after === undefined ? Buffer.alloc(0) : hashBytes(after), count).map(recordOf);
  }

  inlineContent(hash: BlobHash): Uint8Array {
    const row = this.#statements.content.get(hashBytes(hash));
    if (row?.content === undefined || row.content === null) {
      throw new AspenError("corrupt", `blob ${hash} has no content`);
    }
    return row.content;
  }

  hasFile(file: string): boolean {
    return this.#statements.hasFile.get(file) !== undefined;
  }

  findTag(name: string): BlobTag | undefined {
    const row = this.#statements.findTag.get(name);
    return row === undefined ? undefined : tagOf(row);
  }

  listTags(prefix: string, { after, count }: CatalogPage): readonly BlobTag[] {
    return this.#statements.listTags.all(after ?? "", prefix, `${prefix}${LAST_CHARACTER}`, count).map(tagOf);
  }

  write(changes: readonly CatalogChange[]): void {
    if (this.#fault !== undefined) throw this.#fault;
    this.#isChanged = true;
    this.#database.transaction(() => {
      for (const change of changes) this.#apply(change);
    })();
    for (const change of changes) {
      this.#loggedBytes += CHANGE_BYTES + (change.kind === "put" ? (change.content?.byteLength ?? 0) : 0);
    }
    if (this.#loggedBytes > CHECKPOINT_BYTES && this.#checkpointing === undefined) this.#startCheckpoint();
  }

  /** A failed sync is not repeated: the system may have dropped what it could not write. */
  async flush(): Promise<void> {
    // The sync under way may have begun before the newest commit.
    await this.#flushing;
    if (this.#fault !== undefined) throw this.#fault;
    if (!this.#isChanged) return this.#flushing;
    this.#isChanged = false;
    this.#flushing = this.#log.datasync().catch((error: unknown) => {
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
  }

  /** If it fails, the log only grows until the next one. */
  #startCheckpoint(): void {
    this.#loggedBytes = 0;
    this.#checkpointing = this.#checkpoint()
      .catch(() => {})
      .finally(() => {
        this.#checkpointing = undefined;
      });
  }

  #apply(change: CatalogChange): void {
    const { put, remove, tag, untag } = this.#statements;
    if (change.kind === "put") put.run(...cellsOf(change.record), change.content ?? null);
    else if (change.kind === "remove") remove.run(hashBytes(change.hash));
    else if (change.kind === "untag") untag.run(change.name);
    else tag.run(change.tag.name, hashBytes(change.tag.reference.hash), change.tag.reference.format);
  }
}

function createTables(database: Database): void {
  database.transaction(() => {
    database.exec(SCHEMA);
    database.pragma(`user_version = ${FORMAT_VERSION}`);
  })();
}

type Statements = ReturnType<typeof prepareStatements>;

function prepareStatements(database: Database) {
  const prepare = <Row>(sql: string): Statement<unknown[], Row> => database.prepare<unknown[], Row>(sql);
  return {
    find: prepare<BlobRow>(`SELECT ${BLOB_COLUMNS} FROM blobs WHERE hash = ?`),
    list: prepare<BlobRow>(`SELECT ${BLOB_COLUMNS} FROM blobs WHERE hash > ? ORDER BY hash LIMIT ?`),
    content: prepare<{ readonly content: Buffer | null }>("SELECT content FROM blobs WHERE hash = ?"),
    hasFile: prepare("SELECT 1 FROM blobs WHERE file = ?"),
    put: prepare(`INSERT OR REPLACE INTO blobs (${BLOB_COLUMNS}, content) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`),
    remove: prepare("DELETE FROM blobs WHERE hash = ?"),
    findTag: prepare<TagRow>("SELECT name, hash, format FROM tags WHERE name = ?"),
    listTags: prepare<TagRow>(
      `SELECT name, hash, format FROM tags
       WHERE name > ? AND name >= ? AND name < ? ORDER BY name LIMIT ?`,
    ),
    tag: prepare("INSERT OR REPLACE INTO tags (name, hash, format) VALUES (?, ?, ?)"),
    untag: prepare("DELETE FROM tags WHERE name = ?"),
  };
}

function cellsOf({ hash, byteLength, place, addedMs }: BlobRecord): readonly unknown[] {
  return [
    hashBytes(hash),
    byteLength,
    place.kind,
    place.kind === "inline" ? null : place.file,
    place.kind === "external" ? place.path : null,
    place.kind === "external" ? place.modifiedMs : null,
    place.kind === "partial" ? encodeRanges(place.synced) : null,
    place.kind === "partial" ? encodeRanges(place.touched) : null,
    addedMs,
  ];
}

function recordOf(row: BlobRow): BlobRecord {
  return { hash: hashText(row.hash), byteLength: row.byte_length, place: placeOf(row), addedMs: row.added_ms };
}

function placeOf(row: BlobRow): BlobPlace {
  const { place, file, path, modified_ms: modifiedMs, synced, touched } = row;
  if (place === "inline") return { kind: "inline" };
  if (file !== null) {
    if (place === "file") return { kind: "file", file };
    if (place === "external" && path !== null && modifiedMs !== null) {
      return { kind: "external", file, path, modifiedMs };
    }
    if (place === "partial" && synced !== null && touched !== null) {
      return { kind: "partial", file, synced: decodeRanges(synced), touched: decodeRanges(touched) };
    }
  }
  throw new AspenError("corrupt", `the catalog of the blob store has a wrong row for ${hashText(row.hash)}`);
}

function tagOf({ name, hash, format }: TagRow): BlobTag {
  return { name, reference: { hash: hashText(hash), format } };
}
