/**
 * A fast path that writes and reads the response to a scan without building an array for each entry. It produces the
 * same bytes as `SCAN_ANSWER`.
 */
import { encodeRow, RowReader, type Row } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import { limits, type ScanResult } from "@aspenjs/kv";
import { encodeEntryList, readEntryList } from "../fields/entry-list.ts";
import { protocolLimits } from "../limits.ts";
import { DEADLINES_VERSION } from "../operations/oldest-peer.ts";
import { SCAN_ANSWER, scanCellsAround, timeCells, withTimes } from "./read-answer.ts";

/**
 * The cells of the response: consistency, applied index and revision, the list of entries, and three cells after it.
 */
const ANSWER_CELLS = 7;
const TIME_CELLS = 2;

/** @param head the cells before those of the response */
export function encodeScanAnswer(head: Row, result: ScanResult): Uint8Array {
  const [label, page] = scanCellsAround(result);
  const end = [...page, ...timeCells(result)];
  // The row is encoded with an empty list in place of the entries, and cut just before that list. The header of a short
  // list has one byte, and an empty list is only its header.
  const after = encodeRow(end).subarray(1);
  const before = encodeRow([...head, ...label, [], ...end]).subarray(0, -1 - after.byteLength);
  return encodeEntryList(result.entries, before, after);
}

/**
 * @param head the numbers before the cells of the response, of which the first is the version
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
  const hasTimes = head[0] === DEADLINES_VERSION;
  const cellCount = head.length + ANSWER_CELLS + (hasTimes ? TIME_CELLS : 0);
  if (!cells.skipsListHead(cellCount) || head.some((cell) => cells.cell() !== cell)) return undefined;
  const label = [cells.cell(), cells.cell(), cells.cell()];
  const entries = readEntryList(cells, limits.scanLimitMax);
  if (entries === undefined) return undefined;
  const end = [cells.cell(), cells.cell(), cells.cell(), ...(hasTimes ? [cells.cell(), cells.cell()] : [])];
  if (!cells.isDone) return undefined;
  const rest = RowReader.of("row", [...label, [], ...end]);
  const page = { ...SCAN_ANSWER.read(rest, "answer"), entries };
  return hasTimes ? withTimes(page, rest) : page;
}
