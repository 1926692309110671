import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import type { Database } from "better-sqlite3";
import { verifiedEntries } from "../database/verified-entries.ts";
import { EntryRecords, IS_DELETED, IS_LINKED } from "../memtable/entry-records.ts";
import { RowMemory, type RowPiece } from "../memtable/row-memory.ts";

/**
 * Reads the verified entries of a file, merged with the changes of frozen memtables. It makes no
 * difference whether the file already has some of these memtables, because the last row of a key always wins.
 * @param pieces the memory of the memtables, the oldest first. The yielded values are views of it.
 * @throws DamagedEntryError, SqliteError
 */
export function entriesWithUnflushed(database: Database, pieces: readonly RowPiece[]) {
  const records = new EntryRecords(new RowMemory());
  for (const piece of pieces) records.memory.append(piece);
  const rows = new Map<string, number>();
  for (const row of records.memory.positions()) if (records.hasFlag(row, IS_LINKED)) rows.set(records.keyAt(row), row);
  return {
    /** Yields all entries in key order. */
    all: () => merged(database, records, rows),
    /** Looks for one entry. It walks the file up to that key, which is quick only for system keys. */
    get(key: string): KeyValueEntry | undefined {
      const row = rows.get(key);
      if (row !== undefined) return records.hasFlag(row, IS_DELETED) ? undefined : records.view(row, key);
      const stored = verifiedEntries(database, { isReplaced: (each) => rows.has(each) });
      const found = stored.find((entry) => compareKeys(entry.key, key) >= 0);
      return found?.key === key ? found : undefined;
    },
  };
}

function* merged(
  database: Database,
  records: EntryRecords<RowMemory>,
  rows: ReadonlyMap<string, number>,
): Generator<KeyValueEntry> {
  // The built-in sort by UTF-16 is much faster, and leaves little to do for the second sort, by UTF-8.
  const keys = [...rows.keys()].sort().sort(compareKeys);
  const stored = verifiedEntries(database, { isReplaced: (key) => rows.has(key) });
  let next = stored.next();
  for (const key of keys) {
    for (; next.done !== true && compareKeys(next.value.key, key) <= 0; next = stored.next()) {
      if (next.value.key !== key) yield next.value;
    }
    const row = rows.get(key) as number;
    if (!records.hasFlag(row, IS_DELETED)) yield records.view(row, key);
  }
  for (; next.done !== true; next = stored.next()) yield next.value;
}
