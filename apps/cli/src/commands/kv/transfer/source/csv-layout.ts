/** Finds the separator of a table, the line of its column names, and the columns of its keys and values. */
export interface CsvLayout {
  readonly delimiter: string;
  /** The positions of the key and of the value in each row, counted from 0. */
  readonly keyColumn: number;
  readonly valueColumn: number;
  readonly columnCount: number;
  /** How many lines and bytes come before the first row of data. */
  readonly linesBefore: number;
  readonly bytesBefore: number;
  /**
   * The names of the key and value columns, unless the user has given `--header-line`. A row of data that has these
   * names is refused, because it is probably a header.
   */
  readonly guessedNames: CsvColumns | undefined;
  /** Whether a space follows each delimiter, as in `key, value`. That space is not part of the cell. */
  readonly isSpaced: boolean;
  /** Whether the layout is certain, so that reading more of the file cannot change it. */
  readonly isSettled: boolean;
  /** Notes for the user: which lines and columns are not imported, and which separator was inferred. */
  readonly notes: readonly string[];
}

/** The key column and the value column, each given by its name in the header or by its position from 1. */
export interface CsvColumns {
  readonly key: string;
  readonly value: string;
}

export interface CsvOptions {
  readonly columns?: CsvColumns | undefined;
  readonly delimiter?: string | undefined;
  /** The line of the column names, or 0 if there is none. */
  readonly headerLine?: number | undefined;
}

interface Row {
  readonly cells: readonly string[];
  /** The offset in the start of the file at which the row ends, after its line break. */
  readonly end: number;
}

/** Parses up to `rowsMax` rows of the start of the file, from offset `start` on. It stops at the first invalid row. */
type RowFinder = (start: number, delimiter: string, rowsMax: number) => { rows: readonly Row[]; isValid: boolean };

interface Table {
  /** The start of the file, decoded as Latin-1 so that offsets in the text equal offsets in the bytes. */
  readonly text: string;
  readonly isWhole: boolean;
  /** The offsets of the lines that may hold the column names. */
  readonly lineStarts: readonly number[];
  readonly delimiters: readonly string[];
  readonly rowsAt: RowFinder;
}

export const LINE_ENDS = ["\r\n", "\n", "\r"];
/** The last line in which the column names are looked for. A title or details of the export may come before them. */
export const HEADER_LINE_MAX = 20;
const DELIMITERS = [",", ";", "\t", "|"];
const DELIMITER_NAMES: Readonly<Record<string, string>> = { ",": "commas", ";": "semicolons", "\t": "tabs" };
const DEFAULT_COLUMNS: CsvColumns = { key: "key", value: "value" };
/** How many rows are parsed to decide between several possible separators. */
const COMPARED_ROWS_MAX = 1_000;
/** The first line of a file for Excel may name its separator. */
const SEPARATOR_LINE = /^"?sep=(.)"?[\r\n]/i;

/**
 * Finds the layout of a table from `head`, the start of its file.
 * @returns the layout, a message if the table can be read in several ways, or `undefined` if it lacks the columns
 */
export async function findCsvLayout(
  head: Uint8Array,
  { columns = DEFAULT_COLUMNS, delimiter, headerLine }: CsvOptions,
  isWhole: boolean,
): Promise<CsvLayout | string | undefined> {
  const text = Buffer.from(head).toString("latin1");
  const named = delimiter ?? SEPARATOR_LINE.exec(text)?.[1];
  const table: Table = {
    text,
    isWhole,
    lineStarts: [0, ...lineEndsOf(text).slice(0, HEADER_LINE_MAX)],
    delimiters: named === undefined ? DELIMITERS : [named],
    rowsAt: await rowFinder(head),
  };
  const isNumbered = /^\d+$/.test(columns.key) && /^\d+$/.test(columns.value);
  if (isNumbered) return numberedLayout(table, Number(columns.key), Number(columns.value), headerLine);
  for (let line = headerLine ?? 1; line <= (headerLine ?? HEADER_LINE_MAX); line += 1) {
    const found = table.delimiters.flatMap((one) => namedLayout(table, columns, { line, delimiter: one, headerLine }));
    if (found.length > 1) return ambiguity(table.delimiters);
    if (found.length === 1) return found[0];
  }
  return undefined;
}

async function rowFinder(head: Uint8Array): Promise<RowFinder> {
  const { parse, CsvError } = await import("csv-parse/sync");
  return (start, delimiter, rowsMax) => {
    const rows: Row[] = [];
    try {
      parse(Buffer.from(head.subarray(start)), {
        delimiter,
        // Quotes are relaxed when a single row is parsed as a possible header, because names may have spaces around
        // their quotes.
        relax_quotes: rowsMax === 1,
        record_delimiter: LINE_ENDS,
        relax_column_count: true,
        to: rowsMax,
        on_record: (cells: string[], { bytes }) => {
          rows.push({ cells, end: start + bytes });
          return cells;
        },
      });
      return { rows, isValid: true };
    } catch (error) {
      if (!(error instanceof CsvError)) throw error;
      // An unclosed quote is no error here, because only the start of the file is parsed, which may end inside a value.
      return { rows, isValid: error.code === "CSV_QUOTE_NOT_CLOSED" };
    }
  };
}

interface Attempt {
  readonly line: number;
  readonly delimiter: string;
  readonly headerLine: number | undefined;
}

/**
 * Tries one line as the header, with one delimiter. Returns a list with the layout or with a message about an
 * ambiguity, or an empty list if the line does not have the column names.
 */
function namedLayout(table: Table, columns: CsvColumns, attempt: Attempt): readonly (CsvLayout | string)[] {
  const { line, delimiter, headerLine } = attempt;
  const start = table.lineStarts[line - 1];
  const header = start === undefined ? undefined : table.rowsAt(start, delimiter, 1).rows[0];
  if (header === undefined) return [];
  const keys = columnsNamed(header.cells, columns.key);
  const values = columnsNamed(header.cells, columns.value);
  const keyColumn = keys[0];
  const valueColumn = values[0];
  if (keyColumn === undefined || valueColumn === undefined) return [];
  if (keys.length > 1 || values.length > 1) {
    const choice = `--columns ${keyColumn + 1},${valueColumn + 1} --header-line ${line}`;
    return [`several columns are named "${keys.length > 1 ? columns.key : columns.value}"; choose, as in ${choice}`];
  }
  const columnCount = header.cells.findLastIndex((cell) => cell.trim() !== "") + 1;
  const above = table.lineStarts
    .slice(SEPARATOR_LINE.test(table.text) ? 1 : 0, line - 1)
    .map((at) => table.rowsAt(at, delimiter, 1).rows[0]?.cells ?? ["?"])
    .filter((cells) => !isBlank(cells));
  const isData = (cells: readonly string[]): boolean =>
    !isBlank([cells[keyColumn] ?? ""]) && !isBlank([cells[valueColumn] ?? ""]);
  if (headerLine === undefined && above.length > 0 && above.every(isData)) {
    const all = `--columns ${keyColumn + 1},${valueColumn + 1} --header-line 0 imports all lines`;
    return [
      `line ${line} has the column names, but the lines above look like data; --header-line ${line} skips them, ${all}`,
    ];
  }
  const skipped =
    above.length === 0 || headerLine !== undefined ? [] : [`the lines above line ${line} are not imported`];
  const place = { keyColumn, valueColumn, columnCount };
  const layout = {
    ...place,
    ...before(table, header.end),
    delimiter,
    guessedNames: headerLine === undefined ? columns : undefined,
    isSpaced: header.cells.slice(1).every((cell) => cell.startsWith(" ")),
    isSettled: table.text[header.end - 1] === "\n",
    notes: [...skipped, ...otherColumns(place, header.cells)],
  };
  return [layout];
}

function numberedLayout(
  table: Table,
  key: number,
  value: number,
  headerLine: number | undefined,
): CsvLayout | string | undefined {
  const hasHeader = headerLine !== undefined && headerLine > 0;
  const start = table.lineStarts[hasHeader ? headerLine - 1 : SEPARATOR_LINE.test(table.text) ? 1 : 0];
  if (key === 0 || value === 0 || key === value || start === undefined) return undefined;
  const readings = table.delimiters.flatMap((delimiter) => {
    const { rows: all, isValid } = table.rowsAt(start, delimiter, COMPARED_ROWS_MAX);
    const rows = all.filter(({ cells, end }) => !isBlank(cells) && (table.isWhole || end < table.text.length));
    const first = rows[0] ?? all.find(({ cells }) => !isBlank(cells));
    if (first === undefined || first.cells.length < Math.max(key, value)) return [];
    // Only a row with too few columns rules a separator out. One with too many may just have a value without quotes.
    const fits = isValid && rows.every(({ cells }) => cells.length >= Math.max(key, value));
    return [{ delimiter, first, fits }];
  });
  const fitting = readings.length === 1 ? readings : readings.filter(({ fits }) => fits);
  const [reading] = fitting;
  if (readings.length === 0) return undefined;
  if (reading === undefined || fitting.length > 1) {
    return ambiguity((reading === undefined ? readings : fitting).map(({ delimiter }) => delimiter));
  }
  const { delimiter, first } = reading;
  const place = { keyColumn: key - 1, valueColumn: value - 1, columnCount: first.cells.length };
  const concluded =
    readings.length === 1 ? [] : [`the separators are ${delimiterName(delimiter)}, which alone fit every row`];
  return {
    ...place,
    ...before(table, hasHeader ? first.end : start),
    delimiter,
    guessedNames: headerLine === undefined ? DEFAULT_COLUMNS : undefined,
    isSpaced: false,
    isSettled: readings.length === 1 && table.text[first.end - 1] === "\n",
    notes: [...concluded, ...otherColumns(place, hasHeader ? first.cells : [])],
  };
}

function ambiguity(delimiters: readonly string[]): string {
  const options = delimiters.map((one) => `--delimiter ${one === "\t" ? "tab" : `"${one}"`}`).join(" or ");
  return `the columns may be separated by ${delimiters.map(delimiterName).join(" or by ")}; use ${options}`;
}

function delimiterName(delimiter: string): string {
  return DELIMITER_NAMES[delimiter] ?? `"${delimiter}"`;
}

function otherColumns(
  { keyColumn, valueColumn, columnCount }: Pick<CsvLayout, "keyColumn" | "valueColumn" | "columnCount">,
  names: readonly string[],
): readonly string[] {
  const others = Array.from({ length: columnCount }, (_, column) => column)
    .filter((column) => column !== keyColumn && column !== valueColumn)
    .map((column) => bareName(names[column] ?? "") || String(column + 1));
  return others.length === 0 ? [] : [`columns that are not imported: ${others.join(", ")}`];
}

function before({ text }: Table, bytesBefore: number): Pick<CsvLayout, "linesBefore" | "bytesBefore"> {
  return { bytesBefore, linesBefore: lineEndsOf(text.slice(0, bytesBefore)).length };
}

function lineEndsOf(text: string): readonly number[] {
  return Array.from(text.matchAll(/\r\n|\n|\r/g), (match) => match.index + match[0].length);
}

function columnsNamed(cells: readonly string[], name: string): readonly number[] {
  const exact = cells.flatMap((cell, column) => (bareName(cell) === name ? [column] : []));
  return exact.length > 0 ? exact : cells.flatMap((cell, column) => (isNamed(cell, name) ? [column] : []));
}

export function isNamed(cell: string, name: string): boolean {
  return bareName(cell).toLowerCase() === name.toLowerCase();
}

function isBlank(cells: readonly string[]): boolean {
  return cells.every((cell) => cell.trim() === "");
}

function bareName(cell: string): string {
  return cell
    .trim()
    .replace(/^"(.*)"$/, "$1")
    .trim();
}
