/** The answer to a scan, written and read without a row for each entry. It has the same bytes as `SCAN_ANSWER`. */
import { limits, type ScanResult } from "@aspenjs/api";
import { encodeRow, RowReader, type Row } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import { encodeEntryList, readEntryList } from "../fields/entry-list.ts";
import { protocolLimits } from "../limits.ts";
import { SCAN_ANSWER, scanCellsAround } from "./read-answer.ts";

/** The label has three cells, and three more follow the entries. */
const ANSWER_CELLS = 7;

/** @param head the cells before those of the answer */
export function encodeScanAnswer(head: Row, result: ScanResult): Uint8Array {
  const [label, end] = scanCellsAround(result);
  // A short list has a head of one byte, so that is all of the empty one that stands for the entries.
  const after = encodeRow(end).subarray(1);
  const before = encodeRow([...head, ...label, [], ...end]).subarray(0, -1 - after.byteLength);
  return encodeEntryList(result.entries, before, after);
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
  const entries = readEntryList(cells, limits.scanLimitMax);
  if (entries === undefined) return undefined;
  const rest = RowReader.of("row", [...label, [], cells.cell(), cells.cell(), cells.cell()]);
  return cells.isDone ? { ...SCAN_ANSWER.read(rest, "answer"), entries } : undefined;
}
