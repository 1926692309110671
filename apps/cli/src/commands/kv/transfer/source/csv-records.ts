import { isNamed, LINE_ENDS, type CsvLayout } from "./csv-layout.ts";
import { badOutcome, pairOutcome, type ImportRecord, type RecordOutcome } from "./import-record.ts";

const LINE_FEED = 0x0a;
const RETURN = 0x0d;
const QUOTING = 'put the text in double quotes, and write each quote inside it twice: "a ""b"" c"';

export async function* csvRecords(
  chunks: AsyncIterable<Uint8Array>,
  layout: CsvLayout,
  rowBytesMax: number,
): AsyncGenerator<ImportRecord, void, void> {
  const { parse, CsvError } = await import("csv-parse");
  // Rows are collected in `on_record`, because the parser's stream would drop the buffered rows before an error.
  const records: ImportRecord[] = [];
  let line = layout.linesBefore + 1;
  let endOffset = layout.bytesBefore;
  let isUnended = false;
  const parser = parse({
    delimiter: layout.delimiter,
    encoding: null,
    ltrim: layout.isSpaced,
    max_record_size: rowBytesMax,
    record_delimiter: LINE_ENDS,
    relax_column_count: true,
    on_record: (cells: readonly unknown[], { bytes }) => {
      const row = cells as readonly Buffer[];
      const lastLine = row.reduce((sum, cell) => sum + lineEndCount(cell), line);
      const end = layout.bytesBefore + bytes;
      const outcome = rowOutcome(row, layout, isUnended);
      records.push({ line, lastLine, byteLength: end - endOffset, endOffset: end, outcome });
      line = lastLine + 1;
      endOffset = end;
      return null;
    },
  });
  // The error event is ignored, because the callback of `write` or `end` receives the same error.
  parser.on("error", () => {}).resume();
  let offset = 0;
  let lastByte = LINE_FEED;
  let error: unknown;
  for await (const chunk of chunks) {
    const data = chunk.subarray(Math.max(0, layout.bytesBefore - offset));
    offset += chunk.byteLength;
    lastByte = data.at(-1) ?? lastByte;
    error = await new Promise((resolve) => void parser.write(data, resolve));
    yield* records.splice(0);
    if (error instanceof Error) break;
  }
  if (!(error instanceof Error)) {
    isUnended = lastByte !== LINE_FEED && lastByte !== RETURN;
    error = await new Promise((resolve) => void parser.end(resolve));
    yield* records;
  }
  if (!(error instanceof Error)) return;
  if (!(error instanceof CsvError)) throw error;
  yield { line, lastLine: line, byteLength: 0, endOffset, outcome: badOutcome(syntaxProblem(error.code, rowBytesMax)) };
}

function syntaxProblem(code: string, rowBytesMax: number): string {
  if (code === "CSV_QUOTE_NOT_CLOSED") return "the file is incomplete, or a double quote in this row is never closed";
  if (code === "CSV_MAX_RECORD_SIZE") {
    return `the row is longer than ${rowBytesMax} bytes, or a double quote in it is never closed`;
  }
  return `the row has a double quote in the middle of a text; ${QUOTING}`;
}

function lineEndCount(cell: Buffer): number {
  if (!cell.includes(LINE_FEED) && !cell.includes(RETURN)) return 0;
  return cell.toString("latin1").match(/\r\n|\n|\r/g)?.length ?? 0;
}

/**
 * Checks one row of a table, and returns its key and value, or why it is refused.
 * @param isUnended whether this is the last row of a file that has no final line break, and so may have been cut off
 */
function rowOutcome(row: readonly Buffer[], layout: CsvLayout, isUnended: boolean): RecordOutcome {
  const { keyColumn, valueColumn, columnCount, guessedNames } = layout;
  if (row.every((cell) => cell.toString().trim() === "")) return { kind: "empty" };
  if (row.slice(columnCount).some((cell) => cell.byteLength > 0)) {
    return badOutcome(
      `the row has ${row.length} columns, and the table ${columnCount}; a text with the separator needs double quotes`,
    );
  }
  const key = row[keyColumn];
  const value = row[valueColumn];
  if (key === undefined || value === undefined || (isUnended && row.length < columnCount)) {
    const cause = isUnended ? "the file is incomplete: its last row" : "the row";
    return badOutcome(`${cause} has only ${row.length} of ${columnCount} columns`);
  }
  const name = key.toString();
  if (guessedNames !== undefined && isNamed(name, guessedNames.key) && isNamed(value.toString(), guessedNames.value)) {
    return badOutcome(
      "the row looks like the names of the columns; name the one line that has them, as in --header-line 1, " +
        "or use --header-line 0 if none has: all rows after that line are data",
    );
  }
  return pairOutcome({ key: name, value: new Uint8Array(value) });
}
