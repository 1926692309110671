/** The answer to a scan, written without a row for each entry. It has the same bytes as `SCAN_ANSWER`, which reads it. */
import { limits, type KeyValueEntry, type ScanResult } from "@aspenjs/api";
import { utf8ByteLength } from "@aspenjs/api/internal";
import { assert } from "@aspenjs/runtime/internal";
import { encodeRow, type Row } from "@aspenjs/codec";
import { CellWriter, headLength } from "@aspenjs/codec/internal";
import { leaseIdCell } from "../fields/lease.ts";
import { integerCell, valueCell } from "../fields/scalars.ts";
import { scanCellsAround } from "./read-answer.ts";

const ENTRY_CELLS = 6;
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
