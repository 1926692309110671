/** One row of the table `entries`, as it was read. It is not verified yet. */
import type { Database, Statement } from "better-sqlite3";
import { expiryCells, formatOf } from "./state-schema.ts";
import { JOINED_VALUE_BYTES_MAX, joinedColumns, readJoined, type Joined } from "./joined-columns.ts";

export type EntryRow = [
  key: string,
  createRevision: number,
  modRevision: number,
  version: number,
  leaseId: number | null,
  checksum: number,
  value?: Uint8Array | undefined,
  ttlMs?: number | null,
  deadlineMs?: number | null,
];
type Nullable = (number | null)[];
type Columns = [string[], number[], number[], number[], Nullable, number[], Nullable, Nullable, Nullable?];

/**
 * Joins the index of keys (`i`) with the table (`t`). Without the join, SQLite would take the key from the index, and
 * damage to the key in the table would go unnoticed.
 */
export const ENTRIES_BY_INDEX = "FROM entries AS i CROSS JOIN entries AS t ON t.rowid = i.rowid";

const IS_SMALL = `typeof(t.value) = 'blob' AND length(t.value) <= ${JOINED_VALUE_BYTES_MAX}`;
const CELLS = ["t.key", "t.create_revision", "t.mod_revision", "t.version", "t.lease_id", "t.crc32"];
const RANGE = `${ENTRIES_BY_INDEX} WHERE i.key >= ? AND i.key <= ?`;

export class EntryRows {
  readonly #withValues: Statement<[string, string], Joined>;
  readonly #withoutValues: Statement<[string, string], Joined>;

  constructor(database: Database) {
    const cells = [...CELLS, ...expiryCells(formatOf(database))];
    const withLengths = joinedColumns([...cells, `iif(${IS_SMALL}, length(t.value), NULL)`]);
    const values = `CAST(group_concat(iif(${IS_SMALL}, t.value, NULL), '') AS BLOB)`;
    this.#withValues = database.prepare<[], Joined>(`SELECT ${withLengths}, ${values} ${RANGE}`).raw();
    this.#withoutValues = database.prepare<[], Joined>(`SELECT ${joinedColumns(cells)} ${RANGE}`).raw();
  }

  /** The rows from the first to the last key, in the order of the index. @throws DamagedEntryError */
  between(first: string, last: string, keysOnly: boolean): EntryRow[] {
    const [columns, values] = readJoined(keysOnly ? this.#withoutValues : this.#withValues, first, last);
    const [keys, createRevisions, modRevisions, versions, leaseIds, checksums, ttls, deadlines, lengths] =
      columns as Columns;
    let end = 0;
    return keys.map((key, at) => {
      const length = lengths?.[at] ?? null;
      const start = end;
      end += length ?? 0;
      const value = length === null ? undefined : values.subarray(start, end);
      return [
        key,
        createRevisions[at],
        modRevisions[at],
        versions[at],
        leaseIds[at],
        checksums[at],
        value,
        ttls[at],
        deadlines[at],
      ] as EntryRow;
    });
  }
}
