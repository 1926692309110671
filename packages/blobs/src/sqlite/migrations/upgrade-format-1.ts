/** Upgrades a catalog of releases up to 0.2.0. Their format 1 has plain tables, without checksums. */
import { AspenError } from "@aspenjs/runtime";
import { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { hashText, type BlobFormat } from "../../hash/blob-hash.ts";
import type { BlobPlace } from "../../ports/catalog.ts";
import { CatalogRows } from "../catalog-rows.ts";
import { decodeRanges } from "../range-row.ts";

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

export function upgradeFormat1(
  database: Database,
  createTables: (database: Database) => void,
  damagedCatalogError: (problem: string) => AspenError,
): void {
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
