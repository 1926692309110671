/**
 * Salvages the records of a damaged SQLite file by reading it page by page (https://sqlite.org/fileformat2.html).
 * SQLite itself gives up at a damaged header, schema or interior page, and so loses every row below that page. Nothing
 * is verified here, because the stores check each row against its own checksum.
 */
import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import type { Membership } from "@aspenjs/ports";
import { isErrorOf } from "@aspenjs/runtime/internal";
import { retryWhileHeldSync } from "@aspenjs/runtime/internal/fs";
import { salvageMembership } from "@aspenjs/state-machine/internal/sqlite";

export interface SqliteRecord {
  /** The record's row id. It is `undefined` in an index, and in a table without row ids. */
  readonly rowId: number | undefined;
  readonly cells: readonly unknown[];
}

interface Pages {
  readonly count: number;
  /** Reads a page. Pages are numbered from 1, and a page outside the file reads as zeros. */
  read(number: number): Buffer;
}

const INNER_INDEX = 2;
const INNER_TABLE = 5;
const INDEX_LEAF = 10;
const TABLE_LEAF = 13;
const PAGE_KINDS = [INNER_INDEX, INNER_TABLE, INDEX_LEAF, TABLE_LEAF];
const SMALL_PAGE_BYTES = 4_096;
const LARGE_PAGE_BYTES = 16_384;
/**
 * The size of a value for each SQLite serial type below 12. Type 7 is a float, and types 8 and 9 are the constants 0
 * and 1.
 */
const NUMBER_BYTES = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0, 0, 0];

export const STATE_PATH = "state/state.sqlite";
/** How many tables and indexes every format of the state file has. Their root pages follow the first page. */
const STATE_ROOTS = 8;

export function stateRecords(directory: string): Iterable<SqliteRecord> {
  return sqliteRecords(join(directory, STATE_PATH), STATE_ROOTS);
}

/** Returns the membership from a state file that may be damaged, or `undefined` if it cannot be read. */
export function readableMembership(directory: string): Membership | undefined {
  return salvageMembership(stateRecords(directory))?.membership;
}

/**
 * Yields all readable records of a SQLite file, and none if the file is missing. The WAL is not read.
 * @param rootCount how many pages after the first are the roots of tables. Give it if free pages may still hold deleted
 * rows
 */
export function* sqliteRecords(path: string, rootCount = Infinity): Generator<SqliteRecord> {
  if (!existsSync(path)) return;
  const file = retryWhileHeldSync(() => openSync(path, "r"));
  try {
    const pages = pagesOf(file);
    for (const number of usedPages(pages, rootCount)) {
      const page = pages.read(number);
      if (page[0] === INNER_TABLE) continue;
      for (const offset of cellOffsets(page)) {
        try {
          yield recordAt(pages, page, offset);
        } catch (error) {
          // A `RangeError` means that the cell points outside its page or record. It is skipped, and the store notices
          // the missing row.
          if (!isErrorOf(error, RangeError)) throw error;
        }
      }
    }
  } finally {
    closeSync(file);
  }
}

function pagesOf(file: number): Pages {
  const read = (position: number, byteLength: number): Buffer => {
    const bytes = Buffer.alloc(byteLength);
    if (position >= 0) readSync(file, bytes, 0, byteLength, position);
    return bytes;
  };
  const start = read(0, SMALL_PAGE_BYTES + 1);
  const guessed = PAGE_KINDS.includes(start.readUInt8(SMALL_PAGE_BYTES)) ? SMALL_PAGE_BYTES : LARGE_PAGE_BYTES;
  const pageBytes = [SMALL_PAGE_BYTES, LARGE_PAGE_BYTES].find((size) => size === start.readUInt16BE(16)) ?? guessed;
  return {
    count: Math.ceil(fstatSync(file).size / pageBytes),
    read: (number) => read((number - 1) * pageBytes, pageBytes),
  };
}

/**
 * Returns the numbers of all pages that are not on the free list. If that list is damaged, it returns only the pages
 * that are reachable from the roots, so that no deleted key comes back.
 */
function usedPages(pages: Pages, rootCount: number): Iterable<number> {
  const all = Array.from({ length: pages.count - 1 }, (_, position) => position + 2);
  const header = pages.read(1);
  const free = new Set<number>();
  for (let next = header.readUInt32BE(32); next !== 0 && !free.has(next);) {
    const trunk = pages.read(next);
    free.add(next);
    const end = Math.min(trunk.byteLength, 8 + 4 * trunk.readUInt32BE(4));
    for (let at = 8; at < end; at += 4) free.add(trunk.readUInt32BE(at));
    next = trunk.readUInt32BE(0);
  }
  const isListWhole = header.readUInt32BE(28) > 0 && free.size === header.readUInt32BE(36);
  if (isListWhole) return all.filter((number) => !free.has(number));
  const reached = new Set(all.slice(0, rootCount));
  for (const number of reached) {
    const page = pages.read(number);
    if (page[0] !== INNER_INDEX && page[0] !== INNER_TABLE) continue;
    for (const offset of [8, ...cellOffsets(page)]) reached.add(page.readUInt32BE(offset));
  }
  return reached;
}

function cellOffsets(page: Buffer): readonly number[] {
  const kind = page.readUInt8(0);
  if (!PAGE_KINDS.includes(kind)) return [];
  const length = Math.min(page.readUInt16BE(3), page.byteLength / 4);
  const offsets = Array.from({ length }, (_, cell) => page.readUInt16BE((kind < INDEX_LEAF ? 12 : 8) + 2 * cell));
  // Offsets before the page's content area are dropped, because that space holds the remains of deleted cells.
  return offsets.filter((offset) => offset >= page.readUInt16BE(5) && offset + 4 <= page.byteLength);
}

function recordAt(pages: Pages, page: Buffer, offset: number): SqliteRecord {
  const { byteLength: pageBytes, 0: kind } = page;
  const [byteLength, afterLength] = varintAt(page, kind === INNER_INDEX ? offset + 4 : offset);
  const [rowId, start] = kind === TABLE_LEAF ? varintAt(page, afterLength) : [undefined, afterLength];
  const share = (parts: number): number => Math.floor(((pageBytes - 12) * parts) / 255) - 23;
  const localMax = kind === TABLE_LEAF ? pageBytes - 35 : share(64);
  const filling = share(32) + ((byteLength - share(32)) % (pageBytes - 4));
  const localBytes = [byteLength, filling].find((size) => size <= localMax) ?? share(32);
  const pieces = [page.subarray(start, start + localBytes)];
  let next = localBytes < byteLength ? page.readUInt32BE(start + localBytes) : 0;
  for (let left = byteLength - localBytes; left > 0; left -= pageBytes - 4) {
    if (next === 0 || pieces.length > pages.count) throw new RangeError("the record is incomplete");
    const overflow = pages.read(next);
    pieces.push(overflow.subarray(4));
    next = overflow.readUInt32BE(0);
  }
  return { rowId, cells: cellsOf(Buffer.concat(pieces, byteLength)) };
}

function cellsOf(record: Buffer): readonly unknown[] {
  const [headerBytes, first] = varintAt(record, 0);
  const cells: unknown[] = [];
  for (let at = first, start = headerBytes; at < headerBytes;) {
    const [type, next] = varintAt(record, at);
    const bytes = record.subarray(start, start + (NUMBER_BYTES[type] ?? Math.floor((type - 12) / 2)));
    if (type >= 12) cells.push(type % 2 === 0 ? bytes : bytes.toString());
    else if (type === 7) cells.push(bytes.readDoubleBE());
    else if (type === 0 || type >= 8) cells.push(type >= 8 ? type - 8 : null);
    else cells.push(type === 6 ? Number(bytes.readBigInt64BE()) : bytes.readIntBE(0, bytes.byteLength));
    at = next;
    start += bytes.byteLength;
  }
  return cells;
}

/** Reads a SQLite varint. At most eight bytes are read, because they hold every safe integer. */
function varintAt(bytes: Buffer, start: number): readonly [value: number, end: number] {
  for (let at = start, value = 0; at < start + 8; at += 1) {
    value = value * 128 + (bytes.readUInt8(at) & 127);
    if (bytes.readUInt8(at) < 128) return [value, at + 1];
  }
  throw new RangeError("the number is too large");
}
