/** Creates the catalog, or upgrades it. Format 1 has plain tables; format 2 has the rows of `catalog-rows.ts`. */
import { AspenError } from "@aspenjs/runtime";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { hashText, type BlobFormat } from "../hash/blob-hash.ts";
import type { BlobPlace } from "../ports/catalog.ts";
import { CatalogRows, CONTENT_SCHEMA } from "./catalog-rows.ts";
import { decodeRanges } from "./range-row.ts";

const FORMAT_VERSION = 2;
const MOVED_ROWS = 256;

interface BlobRow {
  readonly rowid: number;
  readonly hash: Buffer;
  readonly byte_length: number;
  readonly place: BlobPlace["kind"];
  readonly file: string | null;
  readonly path: string | null;
  readonly modified_ms: number | null;
  readonly synced: Buffer | null;
  readonly touched: Buffer | null;
  readonly added_ms: number;
  readonly content: Buffer | null;
}

interface TagRow {
  readonly name: string;
  readonly hash: Buffer;
  readonly format: BlobFormat;
}

export function damagedCatalogError(problem: string, cause?: unknown): AspenError {
  return new AspenError("corrupt", `the catalog of the blob store is damaged: ${problem}`, { cause });
}

/** @throws AspenError `corrupt`, `unsupported` */
export function openTable(database: Database): CheckedTable {
  const version = Number(database.pragma("user_version", { simple: true }));
  if (version > FORMAT_VERSION) {
    throw new AspenError(
      "unsupported",
      `the blob store has format ${version}: a newer release wrote it. If none has, the file is damaged: run "aspen doctor --data DIR"`,
    );
  }
  if (version === 0) {
    if (CheckedTable.hasSyncedCommits(database)) throw damagedCatalogError("it has lost its content");
    database.transaction(() => createTables(database))();
  } else if (version === 1) {
    database.transaction(() => upgrade(database))();
  }
  return new CheckedTable(database, damagedCatalogError);
}

function createTables(database: Database): void {
  CheckedTable.create(database);
  database.exec(`${CONTENT_SCHEMA}; PRAGMA user_version = ${FORMAT_VERSION}`);
}

function upgrade(database: Database): void {
  // The integrity check compares each row with the indexes, which hold its hash and file name a second time.
  const integrity = String(database.pragma("integrity_check(1)", { simple: true }));
  if (integrity !== "ok") throw damagedCatalogError(integrity);
  createTables(database);
  const rows = new CatalogRows(database, new CheckedTable(database, damagedCatalogError));
  const first = database.prepare<[], BlobRow>(`SELECT rowid, * FROM blobs ORDER BY rowid LIMIT ${MOVED_ROWS}`);
  // The new tables reuse the pages of the rows that were moved, so the file does not double in size.
  const remove = database.prepare("DELETE FROM blobs WHERE rowid <= ?");
  for (let page = first.all(); page.length > 0; page = first.all()) {
    for (const row of page) {
      const { byte_length: byteLength, added_ms: addedMs, content } = row;
      const record = { hash: hashText(row.hash), byteLength, place: placeOf(row), addedMs };
      rows.apply({ kind: "put", record, ...(content === null ? {} : { content }) });
    }
    remove.run(page.at(-1)?.rowid);
  }
  for (const { name, hash, format } of database.prepare<[], TagRow>("SELECT * FROM tags").all()) {
    rows.apply({ kind: "tag", tag: { name, reference: { hash: hashText(hash), format } } });
  }
  database.exec("DROP TABLE blobs; DROP TABLE tags");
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
