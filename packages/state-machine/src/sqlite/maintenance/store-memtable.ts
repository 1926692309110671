import type { KeyValueEntry } from "@aspenjs/kv";
import type { Database } from "better-sqlite3";
import { entryCells, insertEntries, KeyBlockWriter } from "../database/entry-writer.ts";
import { damagedIndex } from "../database/key-blocks.ts";
import type { Cell } from "../database/statements.ts";
import { EntryRecords, IS_BELOW, IS_DELETED, IS_LINKED } from "../memtable/entry-records.ts";
import { RowMemory, type RowPiece } from "../memtable/row-memory.ts";

/** The position of each key's row in the memtable. */
type Rows = Map<string, number>;

/**
 * Stores the rows of a frozen memtable. Call it in a transaction, after the applied position was stored.
 * @throws DamagedEntryError, SqliteError
 */
export function storeMemtable(database: Database, pieces: readonly RowPiece[]): void {
  const records = new EntryRecords(new RowMemory());
  for (const piece of pieces) records.memory.append(piece);
  const added: Rows = new Map();
  const updated: Rows = new Map();
  const deleted: Rows = new Map();
  for (const row of records.memory.positions()) {
    if (!records.hasFlag(row, IS_LINKED)) continue;
    const existing = records.hasFlag(row, IS_DELETED) ? deleted : updated;
    (records.hasFlag(row, IS_BELOW) ? existing : added).set(records.keyAt(row), row);
  }
  const entriesOf = function* (keys: Iterable<string>, rows: Rows): Generator<KeyValueEntry> {
    for (const key of keys) yield records.view(rows.get(key) as number, key);
  };
  const addedKeys = [...added.keys()].sort();
  const deletedKeys = [...deleted.keys()].sort();
  // Deletions come first, so that new entries reuse the freed pages.
  const remove = database.prepare<[string]>("DELETE FROM entries WHERE key = ?");
  for (const key of deletedKeys) if (remove.run(key).changes !== 1) throw damagedIndex();
  const update = database.prepare<Cell[]>(
    "UPDATE entries SET create_revision = ?, mod_revision = ?, version = ?, lease_id = ?, crc32 = ?, value = ? " +
      "WHERE key = ? AND rowid = ?",
  );
  for (const [key, rowId] of inFileOrder(database, [...updated.keys()].sort())) {
    const entry = records.view(updated.get(key) as number, key);
    if (update.run(...entryCells(entry), rowId).changes !== 1) throw damagedIndex();
  }
  insertEntries(database, entriesOf(addedKeys, added));
  if (added.size + deleted.size > 0) new KeyBlockWriter(database).update(addedKeys, deletedKeys);
}

/**
 * Yields the keys with their row ids, sorted by row id. Keys that were created in random order are scattered over the
 * table, and updating them in this order writes each page only once.
 */
function* inFileOrder(database: Database, keys: readonly string[]): Generator<[key: string, rowId: number]> {
  const find = database.prepare<[string], number>("SELECT rowid FROM entries WHERE key = ?").pluck();
  const rowIds = keys.map((key) => find.get(key) ?? 0);
  const order = keys
    .map((_, index) => index)
    .sort((left, right) => (rowIds[left] as number) - (rowIds[right] as number));
  for (const index of order) yield [keys[index] as string, rowIds[index] as number];
}
