/**
 * A fast path for the most frequent write: a `set` with no option but a time to live. It is written and read directly,
 * without building arrays first. Log commands and client requests both use it, because they end with the same cells: a
 * session or null, then the write.
 */
import { CellParser, CellWriter, headLength, SlabAllocator } from "@aspenjs/codec/internal";
import { limits, type LogAction, type SetCommand } from "@aspenjs/kv";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { leaseTtlCell, TIME_TO_LIVE } from "../fields/lease.ts";
import { isInteger, keyCell, valueCell } from "../fields/scalars.ts";
import { sessionReferenceRow, type SessionReference } from "./session-reference.ts";
import { SET } from "./write-command.ts";

export interface PlainSet {
  readonly session?: SessionReference;
  readonly command: SetCommand;
}

const SESSION_CELLS = 3;
const SET_CELLS = 5;
/** The parser's cell limit for a plain `set`. It is more than the write and the cells before it need. */
export const PLAIN_SET_CELLS_MAX = 64;

const SLAB_BYTES = 8_192;
const slabs = /* @__PURE__ */ new SlabAllocator(SLAB_BYTES);
const writer = /* @__PURE__ */ new CellWriter();

/**
 * Encodes the session and a plain `set`, and asserts their bounds.
 * @returns `undefined` for any other write, which needs the general encoder
 */
export function encodePlainSet(session: SessionReference | undefined, command: LogAction): Uint8Array | undefined {
  if (command.kind !== "set" || command.returnPrevious === true) return undefined;
  if (command.leaseId !== undefined || command.keepLifetime === true) return undefined;
  const key = keyCell(command.key);
  const value = valueCell(command.value);
  const keyBytes = utf8ByteLength(key);
  const ttlMs = command.ttlMs === undefined ? undefined : leaseTtlCell(command.ttlMs);
  const integers = session === undefined ? [] : sessionReferenceRow(session);
  // The 5 is one byte each for the session's header, the write's header, its kind and its two options.
  let byteLength = 5 + headLength(keyBytes) + keyBytes + headLength(value.byteLength) + value.byteLength;
  for (const integer of integers) byteLength += headLength(integer);
  if (ttlMs !== undefined) byteLength += 1 + headLength(ttlMs);
  const bytes = slabs.take(byteLength);
  writer.moveTo(bytes, 0);
  if (session === undefined) writer.nothing();
  else writer.list(integers.length);
  for (const integer of integers) writer.integer(integer);
  writer.list(SET_CELLS);
  writer.integer(SET);
  writer.text(key, keyBytes);
  writer.bytes(value);
  writer.boolean(false);
  if (ttlMs === undefined) writer.nothing();
  else {
    writer.list(2);
    writer.integer(TIME_TO_LIVE);
    writer.integer(ttlMs);
  }
  return bytes;
}

/** @returns a reader of the cells after the head; `undefined` unless the bytes are a list of this many cells */
export function cellsOf(
  bytes: Uint8Array,
  cellCount: number,
  sharesBytes: boolean,
  pool?: SlabAllocator,
): CellParser | undefined {
  const cells = new CellParser(bytes, PLAIN_SET_CELLS_MAX, sharesBytes, pool);
  return cells.skipsListHead(cellCount) ? cells : undefined;
}

/**
 * Reads a session and a plain `set`, which must end exactly at the offset `end`.
 * @returns `undefined` for anything else. The caller then starts again with the general decoder, which reports errors
 * @throws DecodeError on bytes that are not a row
 */
export function readPlainSet(cells: CellParser, end: number): PlainSet | undefined {
  const session = readSession(cells);
  if (session === undefined || !cells.skipsListHead(SET_CELLS) || cells.cell() !== SET) return undefined;
  const key = cells.cell();
  const value = cells.cell();
  const ttlMs = cells.cell() === false ? readTtl(cells) : undefined;
  if (ttlMs === undefined || cells.offset !== end || !isShortKey(key) || !(value instanceof Uint8Array)) {
    return undefined;
  }
  if (value.byteLength > limits.valueBytesMax) return undefined;
  const command: SetCommand = ttlMs === null ? { kind: "set", key, value } : { kind: "set", key, value, ttlMs };
  return session === null ? { command } : { session, command };
}

function readTtl(cells: CellParser): number | null | undefined {
  if (!cells.skipsListHead(2)) return cells.cell() === null ? null : undefined;
  const ttlMs = cells.cell() === TIME_TO_LIVE ? cells.cell() : undefined;
  return isInteger(ttlMs, limits.leaseTtlMsMin, limits.leaseTtlMsMax) ? ttlMs : undefined;
}

function readSession(cells: CellParser): SessionReference | null | undefined {
  const followsOne = cells.skipsListHead(SESSION_CELLS + 1);
  if (!followsOne && !cells.skipsListHead(SESSION_CELLS)) return cells.cell() === null ? null : undefined;
  const sessionId = cells.cell();
  const sequence = cells.cell();
  const acknowledgedThrough = cells.cell();
  const isReference = isInteger(sessionId, 1) && isInteger(sequence, 1) && isInteger(acknowledgedThrough, 0);
  if (!isReference) return undefined;
  if (!followsOne) return { sessionId, sequence, acknowledgedThrough };
  const earlier = cells.cell();
  return isInteger(earlier, 1) ? { sessionId, sequence, acknowledgedThrough, after: [earlier] } : undefined;
}

/**
 * Whether the cell is a key that fits the limit without being measured: a UTF-16 code unit has at most 3 bytes in
 * UTF-8.
 */
function isShortKey(cell: unknown): cell is string {
  return typeof cell === "string" && cell.length > 0 && cell.length * 3 <= limits.keyBytesMax;
}
