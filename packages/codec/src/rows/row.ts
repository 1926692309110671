import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { headLength } from "../cbor/cell-head.ts";
import { CellParser } from "../cbor/cell-parser.ts";
import { CellWriter } from "../cbor/cell-writer.ts";
import { type Cell, type Row, DecodeError } from "../cbor/cell.ts";
import { limits } from "../limits.ts";
import { RowReader } from "./row-reader.ts";
import { SlabAllocator } from "./slab-allocator.ts";

/** The size of the buffers that short rows share. It is the size of Node.js's own buffer pool. */
const SLAB_BYTES = 8_192;
const slabs = new SlabAllocator(SLAB_BYTES);
const writer = new CellWriter();

/**
 * Encodes a row. Short rows share one `ArrayBuffer`, so the result's buffer must not be transferred to another thread.
 */
export function encodeRow(row: Row): Uint8Array {
  return encodeMeasured(row, cellLength(row));
}

function encodeMeasured(row: Row, byteLength: number): Uint8Array {
  const bytes = slabs.take(byteLength);
  writeRow(row, bytes, 0);
  assert(writer.offset === bytes.byteLength, "a row has the computed length");
  return bytes;
}

/**
 * Encodes a row in pieces. Long byte strings are pieces themselves, and not copied: they must not change while the pieces are
 * in use.
 */
export function encodeRowPieces(row: Row): readonly Uint8Array[] {
  const byteLength = cellLength(row);
  const long = byteLength < limits.pieceBytesMin ? [] : longBytesOf(row);
  if (long.length === 0) return [encodeMeasured(row, byteLength)];
  const rest = new Uint8Array(long.reduce((left, bytes) => left - bytes.byteLength, byteLength));
  const pieces: Uint8Array[] = [];
  let start = 0;
  writer.moveTo(rest, 0);
  writeCell(row, (bytes) => {
    pieces.push(rest.subarray(start, writer.offset), bytes);
    start = writer.offset;
  });
  assert(writer.offset === rest.byteLength, "a row has the computed length");
  if (start < rest.byteLength) pieces.push(rest.subarray(start));
  return pieces;
}

/** The size of the encoded row. */
export function rowByteLength(row: Row): number {
  return cellLength(row);
}

/** Encodes a row into memory of the caller, which has room for `rowByteLength(row)` bytes from `offset` on. */
export function writeRow(row: Row, target: Uint8Array<ArrayBuffer>, offset: number): void {
  writer.moveTo(target, offset);
  writeCell(row);
}

/**
 * Decodes a row. Refuses bytes that are not canonical, such as trailing bytes, indefinite lengths and integers that are
 * not minimal. Checks the length before it allocates memory, and counts the cells. With the default `rowCellsMax`, any
 * input allocates at most about twice `rowBytesMax`.
 * @param sharesBytes byte strings are views of the given bytes, which must not change; by default they are copies
 * @throws DecodeError
 */
export function decodeRow(
  bytes: Uint8Array,
  rowBytesMax: number,
  rowCellsMax: number = cellsMaxOf(rowBytesMax),
  sharesBytes = false,
): RowReader {
  if (bytes.byteLength > rowBytesMax) {
    throw new DecodeError(`row of ${bytes.byteLength} bytes exceeds ${rowBytesMax}`);
  }
  const parser = new CellParser(bytes, rowCellsMax, sharesBytes);
  const reader = RowReader.of("row", parser.cell());
  if (!parser.isDone) throw new DecodeError("not a canonical row: it has trailing bytes");
  return reader;
}

function cellLength(cell: Cell): number {
  switch (typeof cell) {
    case "number":
      return headLength(cell < 0 ? -1 - cell : cell);
    case "string": {
      const byteLength = utf8ByteLength(cell);
      return headLength(byteLength) + byteLength;
    }
    case "boolean":
      return 1;
    default:
  }
  if (cell === null) return 1;
  if (cell instanceof Uint8Array) return headLength(cell.byteLength) + cell.byteLength;
  let byteLength = headLength(cell.length);
  for (const inner of cell) byteLength += cellLength(inner);
  return byteLength;
}

/**
 * Writes a cell, including all cells within it.
 * @param putLong if given, it is called for each long byte string, after its head has been written, instead of copying
 * the bytes
 */
function writeCell(cell: Cell, putLong?: (bytes: Uint8Array) => void): void {
  switch (typeof cell) {
    case "number":
      return writer.integer(cell);
    case "string":
      return writer.text(cell, utf8ByteLength(cell));
    case "boolean":
      return writer.boolean(cell);
    default:
  }
  if (cell === null) return writer.nothing();
  if (cell instanceof Uint8Array) {
    if (putLong === undefined || !isLong(cell)) return writer.bytes(cell);
    writer.bytesHead(cell.byteLength);
    return putLong(cell);
  }
  writer.list(cell.length);
  for (const inner of cell) writeCell(inner, putLong);
}

function longBytesOf(cell: Cell): readonly Uint8Array[] {
  if (cell instanceof Uint8Array) return isLong(cell) ? [cell] : [];
  return typeof cell === "object" && cell !== null ? cell.flatMap(longBytesOf) : [];
}

function isLong(bytes: Uint8Array): boolean {
  return bytes.byteLength >= limits.pieceBytesMin;
}

function cellsMaxOf(rowBytesMax: number): number {
  return Math.max(limits.rowCellsMin, Math.floor(rowBytesMax / limits.rowBytesPerCell));
}
