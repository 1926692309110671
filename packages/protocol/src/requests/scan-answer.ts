/**
 * A fast path that writes and reads the response to a scan without building an array for each entry. It produces the
 * same bytes as `SCAN_ANSWER`.
 */
import { encodeRow, RowReader, type Row } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import { limits, type ScanResult } from "@aspenjs/kv";
import { encodeEntryList, readEntryList } from "../fields/entry-list.ts";
import { protocolLimits } from "../limits.ts";
import { SCAN_ANSWER, scanCellsAround } from "./read-answer.ts";

/**
 * The cells of the response: consistency, applied index and revision, the list of entries, and three cells after it.
 */
const ANSWER_CELLS = 7;

/** @param head the cells before those of the response */
export function encodeScanAnswer(head: Row, result: ScanResult): Uint8Array {
  const [label, end] = scanCellsAround(result);
  // The row is encoded with an empty list in place of the entries, and cut just before that list. The header of a short
  // list has one byte, and an empty list is only its header.
  const after = encodeRow(end).subarray(1);
  const before = encodeRow([...head, ...label, [], ...end]).subarray(0, -1 - after.byteLength);
  return encodeEntryList(result.entries, before, after);
}

/**
 * @param head the numbers before the cells of the response
 * @param sharesBytes values are views of the given bytes, which must not change
 * @returns `undefined` unless the bytes are a valid response to a scan. The general decoder then reports the error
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
  const entries = readEntryList(cells, limits.scanLimitMax);
  if (entries === undefined) return undefined;
  const rest = RowReader.of("row", [...label, [], cells.cell(), cells.cell(), cells.cell()]);
  return cells.isDone ? { ...SCAN_ANSWER.read(rest, "answer"), entries } : undefined;
}
