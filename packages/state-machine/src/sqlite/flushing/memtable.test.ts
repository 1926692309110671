import { compareKeys, type KeyValueEntry } from "@aspenjs/api";
import { SeededRandom } from "@aspenjs/api/deterministic";
import { MemoryTable, type KeyBounds, type KeyValueTable } from "@aspenjs/api/rules";
import type { Database } from "better-sqlite3";
import { expect, test } from "vitest";
import { EntryTable } from "../database/entry-table.ts";
import { openEmpty } from "../database/open-database.ts";
import { createSchema } from "../database/state-schema.ts";
import { EntryCache } from "../entry-memory/entry-cache.ts";
import { UNIT_BYTES } from "../entry-memory/record-memory.ts";
import { EntryWriter } from "./entry-writer.ts";
import { savedRowsIn } from "./changed-rows.ts";
import { copiesOf, type RowsToSave } from "./rows-to-save.ts";
import { Memtable, type TableBelow } from "./memtable.ts";

const EMPTY_TABLE: TableBelow = {
  readRowId: 0,
  get: () => undefined,
  peek: () => undefined,
  count: () => 0,
  leaseKeys: () => [],
  entriesIn: () => [],
};

/** Some sort differently by UTF-16 than by UTF-8. */
const CHARACTERS = ["\u0000", "a", "b", "é", "\uffee", "\u{1f332}"];
const LEASES = [undefined, undefined, 1, 2];

function randomKey(random: SeededRandom): string {
  return Array.from({ length: random.between(1, 2) }, () => random.pick(CHARACTERS)).join("");
}

function randomEntry(random: SeededRandom, revision: number): KeyValueEntry {
  const leaseId = random.pick(LEASES);
  const entry = {
    key: randomKey(random),
    value: new Uint8Array([revision]),
    createRevision: 1,
    modRevision: revision,
    version: 1,
  };
  return leaseId === undefined ? entry : { ...entry, leaseId };
}

function randomBounds(random: SeededRandom): KeyBounds {
  const [lower = "", upper] = [randomKey(random), randomKey(random)].sort(compareKeys);
  return { lower, upper: random.below(4) === 0 ? undefined : upper };
}

function expectSame(table: KeyValueTable, expected: KeyValueTable, random: SeededRandom): void {
  const key = randomKey(random);
  expect(table.peek?.(key)).toEqual(expected.get(key));
  expect(table.get(key)).toEqual(expected.get(key));
  const bounds = randomBounds(random);
  expect(table.count(bounds)).toBe(expected.count(bounds));
  const order = { reverse: random.below(2) === 0, keysOnly: random.below(2) === 0 };
  const entriesMax = random.between(0, 40);
  expect([...table.entriesIn(bounds, order, entriesMax)]).toEqual([...expected.entriesIn(bounds, order, entriesMax)]);
  for (const leaseId of [1, 2]) {
    const keysMax = random.between(0, 40);
    expect(table.leaseKeys(leaseId, keysMax)).toEqual(expected.leaseKeys(leaseId, keysMax));
  }
}

function tableBelow(stored: MemoryTable): TableBelow {
  return {
    readRowId: 0,
    get: (key) => stored.get(key),
    peek: (key) => stored.get(key),
    count: (bounds) => stored.count(bounds),
    leaseKeys: (leaseId, keysMax) => stored.leaseKeys(leaseId, keysMax),
    entriesIn: (bounds, order, entriesMax) => stored.entriesIn(bounds, order, entriesMax),
  };
}

/** As a flush does it. */
function store(database: Database, table: Memtable, next: Memtable, stored: EntryTable): void {
  const writer = new EntryWriter();
  for (const rows of table.pieces()) writer.add(rows);
  for (const _ of table.takeOver(writer.store(database), next));
  stored.noteStored(table);
}

test("two memtables and the state file read as one table, while one after the other is stored", () => {
  const random = new SeededRandom(1);
  const expected = new MemoryTable();
  const database = openEmpty();
  createSchema(database);
  const cache = new EntryCache(4_096, 1_024);
  const stored = new EntryTable(database, cache);
  let flushing = new Memtable(stored, cache);
  let recent = new Memtable(flushing, cache);
  for (let revision = 1; revision < 6_000; revision += 1) {
    const entry = randomEntry(random, revision);
    const isRead = random.below(2) === 0;
    for (const table of [recent, expected]) {
      if (isRead) table.peek?.(entry.key);
      if (revision % 3 === 0) table.delete(entry.key);
      else table.put(entry);
    }
    // Every read replaces the row that the table remembers.
    if (random.below(3) > 0) continue;
    expectSame(recent, expected, random);
    if (random.below(20) > 0) continue;
    store(database, flushing, recent, stored);
    recent.moveTo(stored);
    flushing = recent;
    recent = new Memtable(flushing, cache);
  }
  database.close();
});

test("the cache gets the row id of each key of a large flush", () => {
  const database = openEmpty();
  createSchema(database);
  const cache = new EntryCache(4_194_304);
  const stored = new EntryTable(database, cache);
  const table = new Memtable(stored, cache);
  const value = new Uint8Array(200);
  for (let index = 0; index < 3_000; index += 1) {
    const key = `key/${(index * 37) % 3_000}`;
    table.put({ key, value, createRevision: 1, modRevision: 1, version: 1 });
    if (index % 10 === 0) table.delete(key);
  }
  store(database, table, new Memtable(table, cache), stored);
  const rows = database.prepare("SELECT key, rowid FROM entries").raw().all();
  expect(rows).toHaveLength(2_700);
  expect(rows.map(([key]) => [cache.get(key)?.key, cache.readRowId])).toEqual(rows);
  database.close();
});

test("a key that was added and deleted can be added again, without a read in between", () => {
  const entry = { key: "a", value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 };
  const table = new Memtable(EMPTY_TABLE);
  table.get("a");
  for (let round = 0; round < 2; round += 1) {
    table.put(entry);
    table.delete("a");
  }
  table.put(entry);
  expect([table.get("a"), table.rowCount]).toEqual([entry, 1]);
});

test("MM3: the entry below a changed key is not read", () => {
  const old = { key: "a", value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 };
  const asked: boolean[] = [];
  const below: TableBelow = {
    readRowId: 0,
    get: () => old,
    peek: () => old,
    count: () => 1,
    leaseKeys: () => [],
    entriesIn: (_bounds, { isReplaced }) => {
      asked.push(isReplaced?.("a") === true, isReplaced?.("b") === true);
      return [old];
    },
  };
  const table = new Memtable(new Memtable(below));
  table.put({ ...old, version: 2 });
  const everything = { lower: "", upper: undefined };
  const entries = [...table.entriesIn(everything, { reverse: false, keysOnly: false }, 9)];
  expect(entries.map(({ version }) => version)).toEqual([2]);
  expect(asked).toEqual([true, false]);
});

test("a value that changes its length often takes about as much memory as its largest one", () => {
  const table = new Memtable(EMPTY_TABLE);
  for (let byteLength = 1; byteLength <= 100_000; byteLength += 1_000) {
    for (const value of [new Uint8Array(byteLength).fill(1), new Uint8Array(1)]) {
      table.put({ key: "a", value, createRevision: 1, modRevision: 1, version: 1 });
      expect(table.get("a")?.value).toEqual(value);
    }
  }
  expect(table.byteLength).toBeLessThan(8 * 100_000);
});

test("what was saved restores the table, with all changes between the saves", () => {
  for (let seed = 1; seed <= 60; seed += 1) {
    const random = new SeededRandom(seed);
    const below = new MemoryTable();
    for (let revision = 1; revision <= 10; revision += 1) below.put(randomEntry(random, revision));
    const openTable = (): Memtable => new Memtable(tableBelow(below));
    const table = openTable();
    const pieces: Uint8Array[] = [];
    let flush: RowsToSave | undefined;
    const endFlush = (): void => {
      // The keys of its rows may have changed since it has begun.
      if (flush !== undefined) for (const rows of copiesOf(flush, 256)) pieces.push(rows.slice());
      flush = undefined;
      table.rows.endFlush();
    };
    for (let revision = 11; revision <= 150; revision += 1) {
      if (random.below(3) === 0) table.delete(randomKey(random));
      else table.put({ ...randomEntry(random, revision), value: new Uint8Array(random.below(60)).fill(revision) });
      if (random.below(10) > 0) continue;
      if (flush === undefined) flush = table.rows.beginFlush();
      else endFlush();
    }
    endFlush();
    flush = table.rows.beginFlush();
    endFlush();
    const restored = openTable();
    for (const rows of pieces) restored.adopt(rows);
    restored.endAdoption();
    for (let revision = 151; revision <= 170; revision += 1) {
      expect(restored.rowCount).toBe(table.rowCount);
      expect(restored.keyChangeCount).toBe(table.keyChangeCount);
      expectSame(restored, table, random);
      const entry = randomEntry(random, revision);
      for (const each of [restored, table]) {
        if (revision % 3 === 0) each.delete(entry.key);
        else each.put(entry);
      }
    }
  }
});

test("a flush saves the rows as they were when it began, although their keys change until it ends", () => {
  const random = new SeededRandom(1);
  const [table, restored] = [new Memtable(EMPTY_TABLE), new Memtable(EMPTY_TABLE)];
  const entriesOf = (each: Memtable): KeyValueEntry[] =>
    Array.from(each.entriesIn({ lower: "", upper: undefined }, { reverse: false, keysOnly: false }, 99));
  for (let revision = 1; revision <= 5_000; revision += 50) {
    for (let change = 0; change < 50; change += 1) {
      const value = new Uint8Array(random.below(60)).fill(change);
      if (random.below(3) === 0) table.delete(randomKey(random));
      else table.put({ ...randomEntry(random, revision + change), value });
      if (change !== 25) continue;
      const expected = entriesOf(table);
      const flush = table.rows.beginFlush();
      for (let later = 0; later < 25; later += 1) table.put(randomEntry(random, 10_000));
      for (const rows of copiesOf(flush)) restored.adopt(rows);
      table.rows.endFlush();
      expect(entriesOf(restored)).toEqual(expected);
    }
  }
});

test("rows that a flush saves again stay as they are until it ends, for the thread that reads them", () => {
  const table = new Memtable(EMPTY_TABLE);
  const { rows } = table;
  const changeAll = (revision: number): void => {
    for (let position = 0; position < 100; position += 1) {
      const key = `key/${position}`;
      if ((position + revision) % 3 === 0) table.delete(key);
      else table.put({ key, value: new Uint8Array(9), createRevision: 1, modRevision: revision, version: 1 });
    }
  };
  for (let revision = 1; revision <= 3; revision += 1) {
    changeAll(revision);
    rows.beginFlush();
    rows.endFlush();
  }
  rows.beginFlush();
  rows.beginSavingAgain();
  rows.endFlush();
  const { again } = rows.beginFlush(1);
  const contents = (): unknown[] =>
    again.flatMap(({ memory, end }) => [...savedRowsIn(new Uint8Array(memory, 0, end * UNIT_BYTES))]);
  const before = structuredClone(contents());
  expect(before.length).toBeGreaterThan(60);
  changeAll(4);
  changeAll(5);
  expect(contents()).toEqual(before);
});

test("flushes that save the older rows again have every row, although keys change meanwhile", () => {
  const random = new SeededRandom(1);
  const [table, restored] = [new Memtable(EMPTY_TABLE), new Memtable(EMPTY_TABLE)];
  const { rows } = table;
  let revision = 0;
  const change = (key: string): void => {
    revision += 1;
    const value = new Uint8Array(40_000 + random.below(2) * 20_000);
    if (random.below(5) > 0) table.put({ key, value, createRevision: 1, modRevision: revision, version: 1 });
    else table.delete(key);
  };
  const changeSome = (): void => {
    for (let count = 0; count < 30; count += 1) change(`key/${random.below(300)}`);
  };
  const revisionsOf = (each: Memtable): (readonly [string, number])[] =>
    Array.from(each.entriesIn({ lower: "", upper: undefined }, { reverse: false, keysOnly: false }, 999), (entry) => [
      ...([entry.key, entry.modRevision] as const),
    ]);
  for (let position = 0; position < 300; position += 1) change(`key/${position}`);
  rows.beginFlush();
  rows.beginSavingAgain();
  rows.endFlush();
  let [flushCount, expected] = [0, revisionsOf(table)];
  for (; !rows.isSavedAgain; flushCount += 1) {
    changeSome();
    expected = revisionsOf(table);
    const flush = rows.beginFlush(1);
    changeSome();
    for (const saved of copiesOf(flush)) restored.adopt(saved);
    changeSome();
    rows.endFlush();
  }
  expect(revisionsOf(restored)).toEqual(expected);
  expect(flushCount).toBeGreaterThan(3);
});

test("changes that were saved during a merge restore the table when the merge did not end", () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const random = new SeededRandom(seed);
    const stored = new MemoryTable();
    for (let revision = 1; revision <= 5; revision += 1) stored.put(randomEntry(random, revision));
    const below = tableBelow(stored);
    const merging = new Memtable(below);
    const recent = new Memtable(merging);
    const restored = new Memtable(below);
    for (const [table, count] of [
      [merging, 30],
      [recent, 60],
    ] as const) {
      for (let change = 1; change <= count; change += 1) {
        if (random.below(2) === 0) table.delete(randomKey(random));
        else table.put(randomEntry(random, 100 + change));
        if (random.below(4) > 0 && change < count) continue;
        for (const rows of copiesOf(table.rows.beginFlush())) restored.adopt(rows);
      }
    }
    for (let check = 0; check < 10; check += 1) expectSame(restored, recent, random);
  }
});
