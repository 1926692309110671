import type { Line, OverlongLine } from "../../../../terminal/line-reader.ts";
import { parseRecord } from "../record-line.ts";
import { badOutcome, type ImportRecord, type RecordOutcome } from "./import-record.ts";

/** Reads each line as one record, in the JSON Lines format of `aspen kv export`. */
export async function* lineRecords(
  lines: AsyncIterable<Line | OverlongLine>,
): AsyncGenerator<ImportRecord, void, void> {
  let endOffset = 0;
  for await (const line of lines) {
    const place = { line: line.number, lastLine: line.number };
    if (line.kind === "overlong") {
      yield { ...place, byteLength: 0, endOffset, outcome: badOutcome("the line is too long") };
      return;
    }
    const { byteLength } = line.bytes;
    const hasLineEnd = line.endOffset > endOffset + byteLength;
    ({ endOffset } = line);
    yield { ...place, byteLength, endOffset, outcome: lineOutcome(line.bytes, hasLineEnd) };
  }
}

function lineOutcome(line: Uint8Array, hasLineEnd: boolean): RecordOutcome {
  const outcome = parseRecord(line);
  if (outcome.kind !== "bad") return outcome;
  // This tells a truncated line from a merely invalid one: outside its strings, a truncated object has no closing
  // brace, even if an editor has added a line break.
  const syntax = Buffer.from(line)
    .toString("latin1")
    .replaceAll(/\\./g, "")
    .replaceAll(/"[^"]*("|$)/g, "");
  if (!syntax.includes("{") || syntax.includes("}")) return { ...outcome, isOfOneLine: true };
  return hasLineEnd ? outcome : badOutcome("the file is incomplete: it ends inside this line");
}
