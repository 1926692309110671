/** Finds the cells (items) of a row (a CBOR list). It parses leniently, because the bytes may be mutated already. */
const BYTES = 2;
const TEXT = 3;
export const LIST = 4;
const CELLS_MAX = 512;
const DEPTH_MAX = 64;

export interface RowCell {
  /** The offset of the cell's first byte. Its CBOR head ends at `bodyAt`, and its content at `end`. */
  readonly start: number;
  readonly bodyAt: number;
  readonly end: number;
  readonly major: number;
  /** The number, length or count in the head. */
  readonly argument: number;
  /** The list that contains this cell, or `undefined` for the outermost list. */
  readonly parent: RowCell | undefined;
}

/** A row starts at the first byte, after a version byte, or after a length of four bytes. */
const ROW_OFFSETS = [0, 1, 4];

/** Returns all CBOR items that can be recognised in the bytes, from the start offset that yields most of them. */
export function rowCells(bytes: Uint8Array): readonly RowCell[] {
  let best: readonly RowCell[] = [];
  for (const offset of ROW_OFFSETS) {
    if ((bytes[offset] ?? 0) >> 5 !== LIST) continue;
    const cells: RowCell[] = [];
    readCell(bytes, offset, undefined, 0, cells);
    if (cells.length > best.length) best = cells;
  }
  return best;
}

/** Adds the CBOR item at `start` to `cells`, a list after its items. Returns the offset after the item. */
function readCell(
  bytes: Uint8Array,
  start: number,
  parent: RowCell | undefined,
  depth: number,
  cells: RowCell[],
): number {
  const head = bytes[start];
  if (head === undefined || cells.length >= CELLS_MAX || depth > DEPTH_MAX) return bytes.byteLength;
  const major = head >> 5;
  const { argument, bodyAt } = readHead(bytes, start);
  const cell = { start, bodyAt, end: bodyAt, major, argument, parent };
  if (major === BYTES || major === TEXT) cell.end = Math.min(bytes.byteLength, bodyAt + argument);
  if (major === LIST) {
    for (let item = 0; item < argument && cell.end < bytes.byteLength && cells.length < CELLS_MAX; item += 1) {
      cell.end = readCell(bytes, cell.end, cell, depth + 1, cells);
    }
  }
  cells.push(cell);
  return cell.end;
}

function readHead(bytes: Uint8Array, start: number): { readonly argument: number; readonly bodyAt: number } {
  const additional = (bytes[start] ?? 0) & 31;
  if (additional < 24 || additional > 27) return { argument: additional < 24 ? additional : 0, bodyAt: start + 1 };
  const bodyAt = start + 1 + 2 ** (additional - 24);
  let argument = 0;
  for (const byte of bytes.subarray(start + 1, bodyAt)) argument = argument * 256 + byte;
  return { argument, bodyAt };
}

/** Encodes the head of a CBOR item. With `argumentBytes`, it can be made longer than necessary. */
export function rowHead(major: number, argument: number, argumentBytes = shortestArgument(argument)): Uint8Array {
  if (argumentBytes === 0) return Uint8Array.of((major << 5) | (argument & 31));
  const head = new Uint8Array(1 + argumentBytes);
  head[0] = (major << 5) | (24 + Math.log2(argumentBytes));
  let rest = Math.max(0, argument);
  for (let at = argumentBytes; at >= 1; at -= 1) {
    head[at] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  return head;
}

function shortestArgument(argument: number): number {
  if (argument < 24) return 0;
  if (argument < 2 ** 8) return 1;
  if (argument < 2 ** 16) return 2;
  return argument < 2 ** 32 ? 4 : 8;
}
