import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import type { Database } from "better-sqlite3";
import { entryCells, insertEntries, KeyBlockWriter, type BlockChange } from "../database/entry-writer.ts";
import { damagedIndex } from "../database/key-blocks.ts";
import type { Cell } from "../database/statements.ts";
import { EntryRecords, IS_BELOW, IS_DELETED, IS_HIDING, IS_LINKED } from "../memtable/entry-records.ts";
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
  const updated: Rows = new Map();
  /** The keys for which `key_blocks` must be updated: added and deleted ones, and those with an old or new deadline. */
  const listed: Rows = new Map();
  for (const row of records.memory.positions()) {
    if (!records.hasFlag(row, IS_LINKED)) continue;
    const key = records.keyAt(row);
    if (records.hasFlag(row, IS_BELOW) && !records.hasFlag(row, IS_DELETED)) updated.set(key, row);
    if (!records.hasFlag(row, IS_BELOW) || records.hasFlag(row, IS_HIDING)) listed.set(key, row);
  }
  const entriesOf = function* (keys: Iterable<string>, rows: Rows): Generator<KeyValueEntry> {
    for (const key of keys) yield records.view(rows.get(key) as number, key);
  };
  // The built-in sort by UTF-16 is much faster, and leaves little to do for the second sort, by UTF-8.
  const changes = [...listed.keys()]
    .sort()
    .sort(compareKeys)
    .map((key): BlockChange => {
      const row = listed.get(key) as number;
      if (records.hasFlag(row, IS_DELETED)) return { key, sign: -1, deadlineMs: Infinity };
      return { key, sign: records.hasFlag(row, IS_BELOW) ? 0 : 1, deadlineMs: records.deadlineAt(row) };
    });
  const keysWith = (sign: number): string[] => changes.filter((change) => change.sign === sign).map(({ key }) => key);
  // Deletions come first, so that new entries reuse the freed pages.
  const remove = database.prepare<[string]>("DELETE FROM entries WHERE key = ?");
  for (const key of keysWith(-1)) if (remove.run(key).changes !== 1) throw damagedIndex();
  const update = database.prepare<Cell[]>(
    "UPDATE entries SET create_revision = ?, mod_revision = ?, version = ?, lease_id = ?, crc32 = ?, value = ?, " +
      "ttl_ms = ?, deadline_ms = ? WHERE key = ? AND rowid = ?",
  );
  for (const [key, rowId] of inFileOrder(database, [...updated.keys()].sort())) {
    const entry = records.view(updated.get(key) as number, key);
    if (update.run(...entryCells(entry), rowId).changes !== 1) throw damagedIndex();
  }
  insertEntries(database, entriesOf(keysWith(1), listed));
  if (changes.length > 0) new KeyBlockWriter(database).update(changes);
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
