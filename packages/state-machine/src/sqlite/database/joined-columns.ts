/**
 * Reads many small rows in one call. For a small row, the call into the SQLite driver and the buffer for its value cost
 * more than finding the row. So SQLite aggregates the rows into one JSON array for each column, and one BLOB of values.
 */
import { isErrorOf } from "@aspenjs/runtime/internal";
import { SqliteError, type Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { plainBytes } from "./checksums.ts";

/** Only values up to this size are concatenated. Larger ones are read one by one, which bounds the memory of a call. */
export const JOINED_VALUE_BYTES_MAX = 2_048;

/** The row that such a query returns: the JSON text from `joinedColumns`, and the concatenated values. */
export type Joined = [columns: string, values?: Uint8Array | null];

const EMPTY = new Uint8Array();

/** SQL for a JSON array with one array for each column. */
export function joinedColumns(cells: readonly string[]): string {
  return `'[' || ${cells.map((cell) => `json_group_array(${cell})`).join(" || ',' || ")} || ']'`;
}

/**
 * Runs a query that aggregates rows with `joinedColumns`, and parses its result.
 * @param select a statement in raw mode
 * @throws DamagedEntryError
 */
export function readJoined<Parameters extends unknown[]>(
  select: Statement<Parameters, Joined>,
  ...parameters: Parameters
): [columns: unknown[][], values: Uint8Array] {
  try {
    const [columns, values] = select.get(...parameters) as Joined;
    return [JSON.parse(columns) as unknown[][], plainBytes(values ?? EMPTY)];
  } catch (error) {
    // A flipped bit can turn a column into a BLOB, which JSON cannot hold. SQLite has no error code of its own for
    // that, so the text of its error is matched.
    const isJson = isErrorOf(error, SyntaxError) || (isErrorOf(error, SqliteError) && error.message.includes("JSON"));
    throw isJson ? new DamagedEntryError("a stored entry has a cell of the wrong type", { cause: error }) : error;
  }
}
