/**
 * Reads the files `state.sqlite.changes-INDEX`, in which an earlier release kept changes that its state file lacked.
 *
 * A file is a sequence of frames. Each begins with three words, little endian: its kind, the length of its content, and
 * the CRC-32 of the content. The first frame is the position at which the file begins. Flushes follow: frames of rows and
 * of statements, and then the position after them.
 */
import { Buffer } from "node:buffer";
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { DecodeError, decodeRow } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import { isSameLogId, type LogId } from "@aspenjs/ports";
import { retryWhileHeldSync } from "@aspenjs/runtime/internal/fs";
import { isStatementName, type BoundStatement } from "../database/statements.ts";
import { STATE_FILE } from "../state-directory.ts";

const NAME_PART = ".changes-";
const POSITION = 1;
const ROWS = 2;
const STATEMENTS = 3;
const HEAD_BYTES = 12;
const STATEMENT_CELLS_MAX = 2 ** 20;
const POSITION_BYTES_MAX = 32;
const UNIT_BYTES = 8;
const ROW_HEAD_BYTES = 64;
const HAS_LEASE = 2;
const IS_WIDE = 4;
const IS_DELETED = 16;

export interface SavedRow {
  readonly key: string;
  /** The key's new entry, or `undefined` if the key was deleted. */
  readonly entry: KeyValueEntry | undefined;
  /** The number of the flush that first saved this row. */
  readonly flushNumber: number;
}

export type Frame =
  | { readonly kind: "rows"; readonly rows: readonly SavedRow[] }
  | { readonly kind: "statements"; readonly statements: readonly BoundStatement[] }
  | { readonly kind: "position"; readonly position: LogId };

/** The files in the directory of a state machine that together are its state. The state file is the first one. */
export function stateFileNames(directory: string): readonly string[] {
  if (!existsSync(directory)) return [];
  const path = join(directory, STATE_FILE);
  return [path, `${path}-wal`, ...changeFilePaths(path)].filter((one) => existsSync(one)).map((one) => basename(one));
}

/** Returns the paths of the files `state.sqlite.changes-INDEX`, the oldest first. */
export function changeFilePaths(databasePath: string): readonly string[] {
  const start = `${basename(databasePath)}${NAME_PART}`;
  const indexOf = (name: string): number => Number(name.slice(start.length));
  return readdirSync(dirname(databasePath))
    .filter((name) => name.startsWith(start) && Number.isSafeInteger(indexOf(name)))
    .sort((left, right) => indexOf(left) - indexOf(right))
    .map((name) => join(dirname(databasePath), name));
}

/**
 * Returns the path at which an earlier release wrote a file of changes before it was complete. Such a file can be
 * removed.
 */
export function unfinishedChangeFilePath(databasePath: string): string {
  return `${databasePath}${NAME_PART}new`;
}

/**
 * Yields the frames that continue a state from this position. Each file must begin where the one before it ends, and
 * other files are skipped as obsolete. `undefined` marks the end of a file: the frames since the last position then
 * belong to a flush that was not completed.
 */
export function* framesAfter(databasePath: string, position: LogId): Generator<Frame | undefined> {
  let next = position;
  for (const path of changeFilePaths(databasePath)) {
    let isFirst = true;
    for (const frame of framesIn(path)) {
      if (isFirst && (frame.kind !== "position" || !isSameLogId(frame.position, next))) break;
      if (frame.kind === "position") next = frame.position;
      if (!isFirst) yield frame;
      isFirst = false;
    }
    yield undefined;
  }
}

/** Yields the frames of one file. It stops at the first invalid frame, whether a power cut or damage is the cause. */
function* framesIn(path: string): Generator<Frame> {
  const file = retryWhileHeldSync(() => openSync(path, "r"));
  try {
    const { size } = fstatSync(file);
    for (let offset = 0; offset + HEAD_BYTES <= size;) {
      const head = readBytes(file, offset, HEAD_BYTES);
      const byteLength = head.readUInt32LE(4);
      // An empty frame is invalid, because zeros would pass for one: the CRC-32 of nothing is zero.
      if (byteLength === 0 || offset + HEAD_BYTES + byteLength > size) return;
      const content = readBytes(file, offset + HEAD_BYTES, byteLength);
      const frame = crc32(content) === head.readUInt32LE(8) ? decodeFrame(head.readUInt32LE(0), content) : undefined;
      if (frame === undefined) return;
      yield frame;
      offset += HEAD_BYTES + byteLength;
    }
  } finally {
    closeSync(file);
  }
}

function readBytes(file: number, position: number, byteLength: number): Buffer {
  const bytes = Buffer.alloc(byteLength);
  for (let offset = 0, count = 1; offset < byteLength && count > 0; offset += count) {
    count = readSync(file, bytes, offset, byteLength - offset, position + offset);
  }
  return bytes;
}

/** The checksum does not cover the kind, so the content must prove it. */
function decodeFrame(kind: number, content: Buffer): Frame | undefined {
  try {
    if (kind === ROWS) return { kind: "rows", rows: decodeRows(content) };
    if (kind === STATEMENTS) return { kind: "statements", statements: decodeStatements(content) };
    if (kind !== POSITION) return undefined;
    const row = decodeRow(content, POSITION_BYTES_MAX);
    const position = { term: row.integer("term"), index: row.integer("index") };
    row.end();
    return { kind: "position", position };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

function decodeStatements(content: Buffer): readonly BoundStatement[] {
  const rows: unknown = new CellParser(content, STATEMENT_CELLS_MAX, true).cell();
  if (Array.isArray(rows) && rows.every((row) => Array.isArray(row) && isStatementName(row[0]))) {
    return rows as BoundStatement[];
  }
  throw new DecodeError("not a frame of statements");
}

/**
 * Decodes a frame of rows. It has 8 unused bytes, then the rows. A row begins with six words: flush number, hash,
 * length in units of 8 bytes, length of the key, length of the value, flags. Five doubles follow: the two revisions,
 * version, lease and row id. Then come key and value.
 */
function decodeRows(content: Buffer): readonly SavedRow[] {
  if (content.length < UNIT_BYTES || content.readDoubleLE(0) !== 0) throw new DecodeError("not a frame of rows");
  const rows: SavedRow[] = [];
  for (let at = UNIT_BYTES; at < content.length;) {
    const byteLength = at + ROW_HEAD_BYTES > content.length ? 0 : content.readUInt32LE(at + 8) * UNIT_BYTES;
    if (byteLength < ROW_HEAD_BYTES || at + byteLength > content.length) throw new DecodeError("a row is cut off");
    const row = content.subarray(at, at + byteLength);
    at += byteLength;
    const flags = row.readUInt32LE(20);
    if (flags === 0) continue;
    const isWide = (flags & IS_WIDE) !== 0;
    const valueStart = ROW_HEAD_BYTES + row.readUInt32LE(12) * (isWide ? 2 : 1);
    const key = row.toString(isWide ? "utf16le" : "latin1", ROW_HEAD_BYTES, valueStart);
    const entry = {
      key,
      value: row.subarray(valueStart, valueStart + row.readUInt32LE(16)),
      createRevision: row.readDoubleLE(24),
      modRevision: row.readDoubleLE(32),
      version: row.readDoubleLE(40),
      ...((flags & HAS_LEASE) === 0 ? {} : { leaseId: row.readDoubleLE(48) }),
    };
    rows.push({ key, entry: (flags & IS_DELETED) === 0 ? entry : undefined, flushNumber: row.readUInt32LE(0) });
  }
  return rows;
}
