/**
 * Reads the rows of neighbouring keys in one call. For a small row, the call of the driver and the buffer of the value cost
 * more than finding the row, so SQLite joins the cells of each column. Nothing is verified here.
 */
import { SqliteError, type Database, type Statement } from "better-sqlite3";
import { DamagedEntryError } from "../sqlite-fault.ts";
import { plainBytes } from "./checksums.ts";

export type EntryRow = [
  key: string,
  createRevision: number,
  modRevision: number,
  version: number,
  leaseId: number | null,
  checksum: number,
  value?: Uint8Array | undefined,
];
type Joined = [columns: string, values?: Uint8Array | null];
type Columns = [string[], number[], number[], number[], (number | null)[], number[], (number | null)[]?];

/** Without the join, SQLite would take the key from the index, and never read the one in the table. */
export const ENTRIES_BY_INDEX = "FROM entries AS i CROSS JOIN entries AS t ON t.rowid = i.rowid";

/** Larger values are left out, so that a call reads little that its caller may not need. */
const VALUE_BYTES_MAX = 2_048;
const IS_SMALL = `typeof(t.value) = 'blob' AND length(t.value) <= ${VALUE_BYTES_MAX}`;
const CELLS = ["t.key", "t.create_revision", "t.mod_revision", "t.version", "t.lease_id", "t.crc32"];
const RANGE = `${ENTRIES_BY_INDEX} WHERE i.key >= ? AND i.key <= ?`;
const WITHOUT_VALUES = `SELECT ${joined(CELLS)} ${RANGE}`;
const WITH_VALUES =
  `SELECT ${joined([...CELLS, `iif(${IS_SMALL}, length(t.value), NULL)`])}, ` +
  `CAST(group_concat(iif(${IS_SMALL}, t.value, NULL), '') AS BLOB) ${RANGE}`;
const EMPTY = new Uint8Array();

export class EntryRows {
  readonly #withValues: Statement<[string, string], Joined>;
  readonly #withoutValues: Statement<[string, string], Joined>;

  constructor(database: Database) {
    this.#withValues = database.prepare<[], Joined>(WITH_VALUES).raw();
    this.#withoutValues = database.prepare<[], Joined>(WITHOUT_VALUES).raw();
  }

  /** The rows from the first to the last key, in the order of the index. @throws DamagedEntryError */
  between(first: string, last: string, keysOnly: boolean): EntryRow[] {
    const [columns, values] = readColumns(keysOnly ? this.#withoutValues : this.#withValues, first, last);
    const [keys, createRevisions, modRevisions, versions, leaseIds, checksums, lengths] = columns;
    let end = 0;
    return keys.map((key, at) => {
      const length = lengths?.[at] ?? null;
      const start = end;
      end += length ?? 0;
      const value = length === null ? undefined : values.subarray(start, end);
      return [key, createRevisions[at], modRevisions[at], versions[at], leaseIds[at], checksums[at], value] as EntryRow;
    });
  }
}

function readColumns(select: Statement<[string, string], Joined>, first: string, last: string): [Columns, Uint8Array] {
  try {
    const [columns, values] = select.get(first, last) as Joined;
    return [JSON.parse(columns) as Columns, plainBytes(values ?? EMPTY)];
  } catch (error) {
    // A flipped bit can turn a number into a blob, which JSON cannot hold.
    const isJson = error instanceof SyntaxError || (error instanceof SqliteError && error.message.includes("JSON"));
    throw isJson ? new DamagedEntryError("a stored entry has a cell of the wrong type", { cause: error }) : error;
  }
}

/** A JSON array with one array for each column. */
function joined(cells: readonly string[]): string {
  return `'[' || ${cells.map((cell) => `json_group_array(${cell})`).join(" || ',' || ")} || ']'`;
}
