/**
 * The catalog as rows of a checked table. The first byte of a key says what the row is:
 *
 *   b + hash   the record of a blob
 *   f + name   a file that a record uses
 *   t + name   a tag
 *
 * Inline content is in a table of its own and needs no checksum, because every read compares it with its hash.
 */
import { AspenError } from "@aspenjs/runtime";
import type { CheckedTable } from "@aspenjs/runtime/internal/fs";
import type { Database, Statement } from "better-sqlite3";
import { hashBytes, hashText, type BlobFormat, type BlobHash } from "../hash/blob-hash.ts";
import type { BlobPlace, BlobRecord, BlobTag, CatalogChange, CatalogPage } from "../ports/catalog.ts";
import type { GroupRanges } from "../tree/group-ranges.ts";
import { decodeRanges, encodeRanges } from "./range-row.ts";

export const CONTENT_SCHEMA = "CREATE TABLE contents (hash BLOB PRIMARY KEY, content BLOB NOT NULL) STRICT";

/** An upper bound that sorts after every key, because no key starts with 0xff and UTF-8 has no such byte. */
const LAST = Uint8Array.of(0xff);
const NO_BYTES = new Uint8Array(0);

type StoredPlace =
  | Exclude<BlobPlace, { kind: "partial" }>
  | { readonly kind: "partial"; readonly file: string; readonly synced: string; readonly touched: string };
/** A reader that does not know `unusedSinceMs` ignores it, so that member needs no new format. */
type StoredRecord = readonly [byteLength: number, addedMs: number, place: StoredPlace, unusedSinceMs?: number];

export class CatalogRows {
  readonly #table: CheckedTable;
  readonly #content: Statement<[Uint8Array], { readonly content: unknown }>;
  readonly #putContent: Statement<[Uint8Array, Uint8Array]>;
  readonly #removeContent: Statement<[Uint8Array]>;

  constructor(database: Database, table: CheckedTable) {
    this.#table = table;
    this.#content = database.prepare("SELECT content FROM contents WHERE hash = ?");
    this.#putContent = database.prepare("INSERT OR REPLACE INTO contents VALUES (?, ?)");
    this.#removeContent = database.prepare("DELETE FROM contents WHERE hash = ?");
  }

  /**
   * Reads every row to verify its checksum.
   * @throws AspenError `corrupt`
   */
  verify(): void {
    const pages = this.#table.pages(LAST);
    while (pages.next().done !== true);
  }

  find(hash: BlobHash): BlobRecord | undefined {
    const value = this.#table.get(keyOf("b", hashBytes(hash)));
    return value === undefined ? undefined : decodeRecord(hash, value);
  }

  list({ after, count }: CatalogPage): readonly BlobRecord[] {
    const from = after === undefined ? keyOf("b") : keyOf("b", hashBytes(after), "\0");
    const rows = this.#table.range({ from, before: keyOf("c"), limit: count });
    return rows.map(({ key, value }) => decodeRecord(hashText(key.subarray(1)), value));
  }

  inlineContent(hash: BlobHash): Uint8Array {
    const content = this.#content.get(hashBytes(hash))?.content;
    // The length is checked here, because content that damage has emptied would never be compared with its hash.
    if (content instanceof Uint8Array && content.byteLength === this.find(hash)?.byteLength) return content;
    throw new AspenError("corrupt", `blob ${hash} has no content`);
  }

  hasFile(file: string): boolean {
    return this.#table.get(keyOf("f", file)) !== undefined;
  }

  findTag(name: string): BlobTag | undefined {
    const value = this.#table.get(keyOf("t", name));
    return value === undefined ? undefined : decodeTag(name, value);
  }

  listTags(prefix: string, { after, count }: CatalogPage): readonly BlobTag[] {
    const first = keyOf("t", prefix);
    const next = keyOf("t", after ?? "", "\0");
    const from = Buffer.compare(first, next) > 0 ? first : next;
    const rows = this.#table.range({ from, before: keyOf("t", prefix, LAST), limit: count });
    return rows.map(({ key, value }) => decodeTag(textOf(key.subarray(1)), value));
  }

  /** Applies one change to the rows. Call it only within a transaction. */
  apply(change: CatalogChange): void {
    if (change.kind === "put") {
      const { record, content } = change;
      this.#release(record.hash);
      this.#table.put(keyOf("b", hashBytes(record.hash)), encodeRecord(record));
      if (record.place.kind !== "inline") this.#table.put(keyOf("f", record.place.file), NO_BYTES);
      if (content !== undefined) this.#putContent.run(hashBytes(record.hash), content);
    } else if (change.kind === "remove") {
      this.#release(change.hash);
      this.#table.delete(keyOf("b", hashBytes(change.hash)));
    } else if (change.kind === "untag") {
      this.#table.delete(keyOf("t", change.name));
    } else {
      const { name, reference } = change.tag;
      this.#table.put(keyOf("t", name), Buffer.from(JSON.stringify([reference.hash, reference.format])));
    }
  }

  /** Removes the inline content or the file row that belongs to the blob's current record. */
  #release(hash: BlobHash): void {
    const place = this.find(hash)?.place;
    if (place?.kind === "inline") this.#removeContent.run(hashBytes(hash));
    else if (place !== undefined) this.#table.delete(keyOf("f", place.file));
  }
}

function keyOf(...parts: readonly (string | Uint8Array)[]): Uint8Array {
  return Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part) : part)));
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

function encodeRecord({ byteLength, addedMs, place, unusedSinceMs }: BlobRecord): Uint8Array {
  const base64 = (ranges: GroupRanges): string => Buffer.from(encodeRanges(ranges)).toString("base64");
  const stored: StoredPlace =
    place.kind === "partial" ? { ...place, synced: base64(place.synced), touched: base64(place.touched) } : place;
  const always = [byteLength, addedMs, stored] as const;
  const row: StoredRecord = unusedSinceMs === undefined ? always : [...always, unusedSinceMs];
  return Buffer.from(JSON.stringify(row));
}

/** Decodes a record without validating it, because the table's checksum shows that `encodeRecord` wrote these bytes. */
function decodeRecord(hash: BlobHash, value: Uint8Array): BlobRecord {
  const [byteLength, addedMs, stored, unusedSinceMs] = JSON.parse(textOf(value)) as StoredRecord;
  const ranges = (text: string): GroupRanges => decodeRanges(Buffer.from(text, "base64"));
  const place =
    stored.kind === "partial" ? { ...stored, synced: ranges(stored.synced), touched: ranges(stored.touched) } : stored;
  return { hash, byteLength, place, addedMs, ...(unusedSinceMs !== undefined && { unusedSinceMs }) };
}

function decodeTag(name: string, value: Uint8Array): BlobTag {
  const [hash, format] = JSON.parse(textOf(value)) as readonly [BlobHash, BlobFormat];
  return { name, reference: { hash, format } };
}
