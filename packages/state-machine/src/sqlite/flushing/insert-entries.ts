import type { KeyValueEntry } from "@aspenjs/api";
import type { Database, Statement } from "better-sqlite3";
import { entryCrc, packedEntryCrc } from "../database/state-schema.ts";
import type { EntryRecords } from "../entry-memory/entry-records.ts";
import type { RowMemory } from "./row-memory.ts";
import { insertEntriesSql, type Cell } from "./statements.ts";

/** One call of the driver for each row would take a third longer. */
const ROWS_PER_INSERT = 32;
/** Most new entries have version 1 and no lease. Binding values takes as long as storing them, so these are constants. */
const PLAIN_ROW = "(?, ?, 1, NULL, ?, ?, ?)";

/**
 * Adds the entries of these records to the table. Call it in a transaction.
 * @returns the row id of the first one. Those of the others follow it: SQLite takes the greatest id of the table plus one
 */
export function insertEntries(
  database: Database,
  records: EntryRecords<RowMemory>,
  positions: readonly number[],
): number {
  const insertOne = preparedOnDemand(database, 1);
  const insertMany = preparedOnDemand(database, ROWS_PER_INSERT);
  const insertManyPlain = preparedOnDemand(database, ROWS_PER_INSERT, PLAIN_ROW);
  let lastRowId = 0;
  for (let first = 0; first < positions.length;) {
    const isMany = positions.length - first >= ROWS_PER_INSERT;
    const group = positions.slice(first, first + (isMany ? ROWS_PER_INSERT : 1));
    records.memory.prefetch(group);
    const entries = records.keysAt(group).map((key, index) => records.view(group[index] as number, key));
    const isPlain = isMany && entries.every(({ version, leaseId }) => version === 1 && leaseId === undefined);
    const cells: Cell[] = [];
    for (let index = 0; index < entries.length; index += 1) {
      const entry = entries[index] as KeyValueEntry;
      cells.push(entry.createRevision, entry.modRevision);
      if (!isPlain) cells.push(entry.version, entry.leaseId ?? null);
      cells.push(recordCrc(records, group[index] as number, entry), entry.value, entry.key);
    }
    const insertAny = isMany ? insertMany : insertOne;
    lastRowId = (isPlain ? insertManyPlain : insertAny)(cells);
    first += group.length;
  }
  return lastRowId - positions.length + 1;
}

/** As `entryCrc`, and faster. @param entry the entry that the record holds */
export function recordCrc(records: EntryRecords<RowMemory>, position: number, entry: KeyValueEntry): number {
  const packed = records.keyAndValueAt(position);
  return packed === undefined ? entryCrc(entry) : packedEntryCrc(packed, entry);
}

/** A small flush would spend most of its time on statements that it does not need. The function returns the last row id. */
function preparedOnDemand(database: Database, rowCount: number, row?: string): (cells: readonly Cell[]) => number {
  let statement: Statement<Cell[]> | undefined;
  return (cells) => {
    statement ??= database.prepare<Cell[]>(insertEntriesSql(rowCount, row));
    return Number(statement.run(...cells).lastInsertRowid);
  };
}
