/**
 * For a small row, the call of the driver and the buffer of the value cost more than finding the row. So SQLite joins the
 * cells of many rows, column by column.
 */
import { SqliteError, type Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { plainBytes } from "./checksums.ts";

/** Larger values are read one by one, which bounds the memory of a call. */
export const JOINED_VALUE_BYTES_MAX = 2_048;

/** The result of `joinedColumns`, and the values one after the other. */
export type Joined = [columns: string, values?: Uint8Array | null];

const EMPTY = new Uint8Array();

/** SQL for a JSON array with one array for each column. */
export function joinedColumns(cells: readonly string[]): string {
  return `'[' || ${cells.map((cell) => `json_group_array(${cell})`).join(" || ',' || ")} || ']'`;
}

/** @param select in raw mode @throws DamagedEntryError */
export function readJoined<Parameters extends unknown[]>(
  select: Statement<Parameters, Joined>,
  ...parameters: Parameters
): [columns: unknown[][], values: Uint8Array] {
  try {
    const [columns, values] = select.get(...parameters) as Joined;
    return [JSON.parse(columns) as unknown[][], plainBytes(values ?? EMPTY)];
  } catch (error) {
    // A flipped bit can turn a cell into a blob, which JSON cannot hold.
    const isJson = error instanceof SyntaxError || (error instanceof SqliteError && error.message.includes("JSON"));
    throw isJson ? new DamagedEntryError("a stored entry has a cell of the wrong type", { cause: error }) : error;
  }
}
