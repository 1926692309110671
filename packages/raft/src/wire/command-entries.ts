/**
 * Append messages whose entries are short commands: nearly all bytes between nodes. They are written and read without a row
 * in between, in the same encoding, and the entries are encoded once for all followers. The functions here return `undefined`
 * for every other message, which `message-codec.ts` handles, and says what is wrong with it.
 */
import type { LogEntry } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import { CellParser, CellWriter, headLength, LOG_ENTRY_COMMAND, SlabAllocator } from "@aspenjs/codec/internal";

/** The cells of an append message. The entries are the last cell. */
interface AppendCells {
  /** `[kind, term, sequence, previous term, previous index, committed, round]`: none is negative. */
  readonly integers: readonly number[];
  readonly entries: readonly LogEntry[];
}

const MESSAGE_CELLS = 7;
const LOG_ID_CELLS = 2;
const ENTRY_CELLS = 4;
/** Where the log id stands among the integers. */
const PREVIOUS_AT = 3;
const INTEGERS = 7;
/** For longer commands, the overhead of a row object is small compared with copying their bytes. */
const SHORT_COMMAND_BYTES = 4_096;
/** How many cells the parser counts for one entry, and for the fields before the entries. */
const CELLS_PER_ENTRY = 8;
const CELLS_BEFORE_ENTRIES = 16;

const SLAB_BYTES = 8_192;
const slabs = new SlabAllocator(SLAB_BYTES);
const writer = new CellWriter();
/** The end of the first message with these entries, from which those to other followers are copied. */
const encodedEntries = new WeakMap<readonly LogEntry[], Uint8Array>();

/** The bytes must not change any more. */
export function encodeCommandAppend({ integers, entries }: AppendCells): Uint8Array | undefined {
  const encoded = encodedEntries.get(entries);
  const entriesBytes = encoded?.byteLength ?? entriesByteLength(entries);
  if (entriesBytes === undefined) return undefined;
  // The heads of the message and of the log id have one byte each.
  let headBytes = 2;
  for (const integer of integers) headBytes += headLength(integer);
  const bytes = slabs.take(headBytes + entriesBytes);
  writer.moveTo(bytes, 0);
  writer.list(MESSAGE_CELLS);
  for (let position = 0; position < integers.length; position += 1) {
    if (position === PREVIOUS_AT) writer.list(LOG_ID_CELLS);
    writer.integer(integers[position] ?? 0);
  }
  if (encoded === undefined) {
    writeEntries(entries);
    encodedEntries.set(entries, bytes.subarray(headBytes));
  } else writer.copy(encoded);
  return bytes;
}

/** `undefined` unless all entries are short commands. */
function entriesByteLength(entries: readonly LogEntry[]): number | undefined {
  if (entries.length === 0) return undefined;
  let byteLength = headLength(entries.length);
  for (const { term, index, payload } of entries) {
    if (payload.kind !== "command" || payload.command.byteLength > SHORT_COMMAND_BYTES) return undefined;
    const commandBytes = payload.command.byteLength;
    // The head of the entry and its kind have one byte each.
    byteLength += 2 + headLength(term) + headLength(index) + headLength(commandBytes) + commandBytes;
  }
  return byteLength;
}

function writeEntries(entries: readonly LogEntry[]): void {
  writer.list(entries.length);
  for (const { term, index, payload } of entries) {
    assert(payload.kind === "command", "the length of these entries is known");
    writer.list(ENTRY_CELLS);
    writer.integer(term);
    writer.integer(index);
    writer.integer(LOG_ENTRY_COMMAND);
    writer.bytes(payload.command);
  }
}

/**
 * @param kind the first cell of append messages
 * @param sharesBytes commands are views of the given bytes
 * @throws DecodeError on bytes that are not a row
 */
export function decodeCommandAppend(
  bytes: Uint8Array,
  kind: number,
  entriesMax: number,
  sharesBytes: boolean,
): AppendCells | undefined {
  const cells = new CellParser(bytes, CELLS_BEFORE_ENTRIES + entriesMax * CELLS_PER_ENTRY, sharesBytes);
  if (!cells.skipsListHead(MESSAGE_CELLS)) return undefined;
  const integers: number[] = [];
  while (integers.length < INTEGERS) {
    if (integers.length === PREVIOUS_AT && !cells.skipsListHead(LOG_ID_CELLS)) return undefined;
    const integer = cells.cell();
    if (!isNatural(integer) || (integers.length === 0 && integer !== kind)) return undefined;
    integers.push(integer);
  }
  const count = cells.listLength();
  if (count === undefined || count === 0 || count > entriesMax) return undefined;
  const entries: LogEntry[] = [];
  for (let position = 0; position < count; position += 1) {
    const entry = readEntry(cells);
    if (entry === undefined) return undefined;
    entries.push(entry);
  }
  return cells.isDone ? { integers, entries } : undefined;
}

function readEntry(cells: CellParser): LogEntry | undefined {
  if (!cells.skipsListHead(ENTRY_CELLS)) return undefined;
  const term = cells.cell();
  const index = cells.cell();
  if (!isNatural(term) || !isNatural(index) || index === 0 || cells.cell() !== LOG_ENTRY_COMMAND) return undefined;
  const command = cells.cell();
  if (!(command instanceof Uint8Array) || command.byteLength > SHORT_COMMAND_BYTES) return undefined;
  return { term, index, payload: { kind: "command", command } };
}

function isNatural(cell: unknown): cell is number {
  return typeof cell === "number" && cell >= 0;
}
