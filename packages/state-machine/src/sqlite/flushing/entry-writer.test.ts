import type { KeyValueEntry } from "@aspenjs/api";
import type { Database } from "better-sqlite3";
import { expect, test } from "vitest";
import { NASTY_KEYS } from "../../testing/index.ts";
import { allEntries, EntryTable } from "../database/entry-table.ts";
import { openEmpty } from "../database/open-database.ts";
import { createSchema } from "../database/state-schema.ts";
import { CorruptStateError } from "../sqlite-fault.ts";
import { EntryWriter } from "./entry-writer.ts";
import { Memtable } from "./memtable.ts";

function openTable(): Database {
  const database = openEmpty();
  createSchema(database);
  return database;
}

function entryOf(key: string, version: number, value = new Uint8Array([version])): KeyValueEntry {
  return { key, value, createRevision: 1, modRevision: 2 ** 40 + version, version };
}

function store(database: Database, change: (table: Memtable) => void): Float64Array {
  const table = new Memtable(new EntryTable(database));
  change(table);
  const writer = new EntryWriter();
  for (const rows of table.pieces()) writer.add(rows);
  return writer.store(database);
}

test("changes stored entries in the order of the file, which is not that of their keys", () => {
  const database = openTable();
  const keys = Array.from({ length: 100 }, (_, index) => `key/${(index * 37) % 100}`);
  for (const key of keys) store(database, (table) => table.put(entryOf(key, 1)));
  database.exec("CREATE TEMP TABLE visits (row_id INTEGER)");
  database.exec("CREATE TEMP TRIGGER visit AFTER UPDATE ON entries BEGIN INSERT INTO visits VALUES (old.rowid); END");
  const rowIds = store(database, (table) => {
    for (const key of keys.toSorted()) table.put(entryOf(key, 2));
  });
  const visits = database.prepare("SELECT row_id FROM visits ORDER BY rowid").pluck().all();
  expect(visits).toEqual(keys.map((_, index) => index + 1));
  expect([...rowIds]).toEqual(keys.toSorted().map((key) => keys.indexOf(key) + 1));
  expect(database.prepare("SELECT count(*) FROM entries WHERE version = 2").pluck().get()).toBe(keys.length);
  database.close();
});

test("stores keys and values of any kind with the checksums that reads expect", () => {
  const database = openTable();
  const keys = [...NASTY_KEYS, "k".repeat(1_024), "д".repeat(512)].toSorted();
  const entries = keys.map((key, index) => {
    const entry = entryOf(key, index, new Uint8Array(index === 3 ? 1_048_576 : index).fill(index));
    return index % 3 === 0 ? { ...entry, leaseId: index + 1 } : entry;
  });
  store(database, (table) => entries.forEach((entry) => table.put(entry)));
  const stored = new Map([...allEntries(database)].map((entry) => [entry.key, entry]));
  expect(stored).toEqual(new Map(entries.map((entry) => [entry.key, entry])));
  store(database, (table) => keys.slice(1).forEach((key) => table.delete(key)));
  expect([...allEntries(database)].map(({ key }) => key)).toEqual(keys.slice(0, 1));
  database.close();
});

test.each([1, 31, 32, 33, 100])("returns the row ids of %i new keys, in a table with gaps", (count) => {
  const database = openTable();
  store(database, (table) => ["a", "b", "c", "d"].forEach((key) => table.put(entryOf(key, 1))));
  store(database, (table) => ["b", "d"].forEach((key) => table.delete(key)));
  const keys = Array.from({ length: count }, (_, index) => `key/${(index * 37) % count}`);
  const rowIds = store(database, (table) => keys.forEach((key) => table.put(entryOf(key, 2))));
  const keyAt = database.prepare("SELECT key FROM entries WHERE rowid = ?").pluck();
  expect([...rowIds].map((rowId) => keyAt.get(rowId))).toEqual(keys);
  expect([...allEntries(database)]).toHaveLength(count + 2);
  database.close();
});

test("stores many new keys in key order, with the versions and leases of the few that have them", () => {
  const database = openTable();
  const entries = Array.from({ length: 200 }, (_, index) => entryOf(`${index < 150 ? "k" : "ключ"}/${100 + index}`, 1));
  entries[40] = entryOf(entries[40].key, 2);
  entries[100] = { ...entries[100], leaseId: 7 };
  store(database, (table) => entries.forEach((_, index) => table.put(entries[(index * 37) % entries.length])));
  expect([...allEntries(database)]).toEqual(entries);
  expect(database.prepare("SELECT key FROM entries ORDER BY rowid").pluck().all()).toEqual(
    entries.map(({ key }) => key),
  );
  database.close();
});

test("never changes the row of another key", () => {
  const database = openTable();
  store(database, (table) => table.put(entryOf("a", 1)));
  const change = (table: Memtable): void => {
    table.put(entryOf("a", 2));
    // The row gets another key between the read and the flush.
    database.exec("UPDATE entries SET key = 'b'");
  };
  expect(() => store(database, change)).toThrow(CorruptStateError);
  expect(database.prepare("SELECT key, version FROM entries").raw().all()).toEqual([["b", 1]]);
  database.close();
});

test("without changes there is nothing to store", () => {
  expect([...new Memtable(new EntryTable(openTable())).pieces()]).toEqual([]);
});
