/** The answer to a scan, written and read without a row for each entry. It has the same bytes as `SCAN_ANSWER`. */
import { limits, type KeyValueEntry, type ScanResult } from "@aspenjs/api";
import { utf8ByteLength } from "@aspenjs/api/internal";
import { assert } from "@aspenjs/runtime/internal";
import { encodeRow, RowReader, type Row } from "@aspenjs/codec";
import { CellParser, CellWriter, headLength } from "@aspenjs/codec/internal";
import { leaseIdCell } from "../fields/lease.ts";
import { integerCell, valueCell } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { isInteger } from "../log-commands/plain-set.ts";
import { SCAN_ANSWER, scanCellsAround } from "./read-answer.ts";

const ENTRY_CELLS = 6;
/** The label has three cells, and three more follow the entries. */
const ANSWER_CELLS = 7;
const writer = new CellWriter();

/** @param head the cells before those of the answer */
export function encodeScanAnswer(head: Row, result: ScanResult): Uint8Array {
  const { entries } = result;
  const [label, end] = scanCellsAround(result);
  // These lists are short, so each has a head of one byte.
  const before = encodeRow([...head, ...label]).subarray(1);
  const after = encodeRow(end).subarray(1);
  const keyLengths = entries.map(({ key }) => utf8ByteLength(key));
  let byteLength = 1 + before.byteLength + headLength(entries.length) + after.byteLength;
  for (let at = 0; at < entries.length; at += 1) {
    byteLength += entryLength(entries[at] as KeyValueEntry, keyLengths[at] as number);
  }
  const bytes = new Uint8Array(byteLength);
  writer.moveTo(bytes, 0);
  writer.list(head.length + label.length + 1 + end.length);
  writer.copy(before);
  writer.list(entries.length);
  for (let at = 0; at < entries.length; at += 1) writeEntry(entries[at] as KeyValueEntry, keyLengths[at] as number);
  writer.copy(after);
  assert(writer.offset === byteLength, "a row has the computed length");
  return bytes;
}

/** Asserts the same bounds as `keyValueEntryRow`. */
function entryLength(entry: KeyValueEntry, keyLength: number): number {
  assert(keyLength <= limits.keyBytesMax, "a key fits its bound");
  const valueLength = valueCell(entry.value).byteLength;
  const numbersLength =
    headLength(integerCell("the revision of a creation", entry.createRevision, 1)) +
    headLength(integerCell("the revision of an entry", entry.modRevision, 1)) +
    headLength(integerCell("the version of an entry", entry.version, 1)) +
    (entry.leaseId === undefined ? 1 : headLength(leaseIdCell(entry.leaseId)));
  return 1 + headLength(keyLength) + keyLength + headLength(valueLength) + valueLength + numbersLength;
}

function writeEntry(entry: KeyValueEntry, keyLength: number): void {
  writer.list(ENTRY_CELLS);
  writer.text(entry.key, keyLength);
  writer.bytes(entry.value);
  writer.integer(entry.createRevision);
  writer.integer(entry.modRevision);
  writer.integer(entry.version);
  if (entry.leaseId === undefined) writer.nothing();
  else writer.integer(entry.leaseId);
}

/**
 * @param head the numbers before the cells of the answer
 * @param sharesBytes values are views of the given bytes, which must not change
 * @returns `undefined` for anything else. The row decoder then says what is wrong
 * @throws DecodeError
 */
export function decodeScanAnswer(
  head: readonly number[],
  bytes: Uint8Array,
  sharesBytes = false,
): ScanResult | undefined {
  if (bytes.byteLength > protocolLimits.clientAnswerBytesMax) return undefined;
  const cells = new CellParser(bytes, protocolLimits.clientAnswerCellsMax, sharesBytes);
  if (!cells.skipsListHead(head.length + ANSWER_CELLS) || head.some((cell) => cells.cell() !== cell)) return undefined;
  const label = [cells.cell(), cells.cell(), cells.cell()];
  const entryCount = cells.listLength();
  if (entryCount === undefined || entryCount > limits.scanLimitMax) return undefined;
  const entries: KeyValueEntry[] = [];
  while (entries.length < entryCount) {
    const entry = readEntry(cells);
    if (entry === undefined) return undefined;
    entries.push(entry);
  }
  const rest = RowReader.of("row", [...label, [], cells.cell(), cells.cell(), cells.cell()]);
  return cells.isDone ? { ...SCAN_ANSWER.read(rest, "answer"), entries } : undefined;
}

/** Checks the same bounds as `readKeyValueEntry`. */
function readEntry(cells: CellParser): KeyValueEntry | undefined {
  if (!cells.skipsListHead(ENTRY_CELLS)) return undefined;
  const key = cells.cell();
  const value = cells.cell();
  const createRevision = cells.cell();
  const modRevision = cells.cell();
  const version = cells.cell();
  const leaseId = cells.cell();
  // A UTF-16 unit has at most three bytes, so most keys need not be measured.
  const isKey =
    typeof key === "string" && (key.length * 3 <= limits.keyBytesMax || utf8ByteLength(key) <= limits.keyBytesMax);
  if (!isKey || !(value instanceof Uint8Array) || value.byteLength > limits.valueBytesMax) return undefined;
  if (!isInteger(createRevision, 1) || !isInteger(modRevision, 1) || !isInteger(version, 1)) return undefined;
  if (leaseId === null) return { key, value, createRevision, modRevision, version };
  if (!isInteger(leaseId, 1, limits.leaseIdMax)) return undefined;
  return { key, value, createRevision, modRevision, version, leaseId };
}
