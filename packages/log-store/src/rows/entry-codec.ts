import type { LogEntry } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow } from "@aspenjs/codec";
import {
  CellWriter,
  headLength,
  LOG_ENTRY_COMMAND,
  logEntryToRow,
  readLogEntry,
  rowByteLength,
  writeRow,
} from "@aspenjs/codec/internal";
import { limits } from "../limits.ts";

const ENTRY_VERSION = 1;
/** An encoded entry begins with one byte for its version. */
const ENTRY_HEAD_BYTES = 1;
/** The number of cells in the row of a command: term, index, kind, command. */
const COMMAND_CELLS = 4;
/** The bytes that a command's row takes for its list head and for its kind. */
const COMMAND_HEAD_BYTES = 2;
/** The largest command that fits an entry at any position: term and index take 9 bytes each, and its length 5. */
export const COMMAND_BYTES_MAX = limits.entryBytesMax - (ENTRY_HEAD_BYTES + COMMAND_HEAD_BYTES + 9 + 9 + 5);
const writer = new CellWriter();

/**
 * Encodes an entry for the disk: one version byte, then the entry's row. Each entry has exactly one encoding, so equal entries
 * have equal hashes.
 */
export function encodeEntry(entry: LogEntry): Uint8Array {
  const bytes = new Uint8Array(encodedByteLength(entry));
  writeEntry(entry, bytes, 0);
  return bytes;
}

/** The size of the encoded entry. */
export function encodedByteLength(entry: LogEntry): number {
  const { term, index, payload } = entry;
  const rowBytes =
    payload.kind === "command"
      ? COMMAND_HEAD_BYTES + headLength(term) + headLength(index) + bytesLength(payload.command)
      : rowByteLength(logEntryToRow(entry));
  assert(ENTRY_HEAD_BYTES + rowBytes <= limits.entryBytesMax, "an entry fits its bound");
  return ENTRY_HEAD_BYTES + rowBytes;
}

/**
 * Encodes an entry into `target`. Commands, which are nearly all entries, are written directly, without building an
 * array.
 */
export function writeEntry(entry: LogEntry, target: Uint8Array<ArrayBuffer>, offset: number): void {
  const { term, index, payload } = entry;
  target[offset] = ENTRY_VERSION;
  if (payload.kind !== "command") return writeRow(logEntryToRow(entry), target, offset + ENTRY_HEAD_BYTES);
  writer.moveTo(target, offset + ENTRY_HEAD_BYTES);
  writer.list(COMMAND_CELLS);
  writer.integer(term);
  writer.integer(index);
  writer.integer(LOG_ENTRY_COMMAND);
  writer.bytes(payload.command);
}

function bytesLength({ byteLength }: Uint8Array): number {
  return headLength(byteLength) + byteLength;
}

/**
 * @param sharesBytes a command is a view of the given bytes, which must not change; by default it is a copy
 * @throws DecodeError
 */
export function decodeEntry(bytes: Uint8Array, sharesBytes = false): LogEntry {
  const version = bytes[0];
  if (version !== ENTRY_VERSION) throw new DecodeError(`entry: version ${version ?? "missing"} is not known`);
  return readLogEntry(decodeRow(bytes.subarray(ENTRY_HEAD_BYTES), limits.entryBytesMax, undefined, sharesBytes));
}
