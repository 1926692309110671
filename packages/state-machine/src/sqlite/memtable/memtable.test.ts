import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { MemoryTable, type KeyBounds, type KeyValueTable } from "@aspenjs/kv-rules";
import { expect, test } from "vitest";
import { Memtable, type TableBelow } from "./memtable.ts";

const EMPTY_TABLE: TableBelow = {
  get: () => undefined,
  peek: () => undefined,
  count: () => 0,
  leaseKeys: () => [],
  firstDeadlines: () => [],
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
  const deadlineMs = random.pick([undefined, random.between(1, 9)]);
  const entry = {
    key: randomKey(random),
    value: new Uint8Array([revision]),
    createRevision: 1,
    modRevision: revision,
    version: 1,
    ...(deadlineMs && { expiry: { ttlMs: 100, deadlineMs } }),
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
  const expiredByMs = random.between(-1, 9);
  expect(table.count(bounds, expiredByMs)).toBe(expected.count(bounds, expiredByMs));
  const countMax = random.between(1, 20);
  const deadlinesIn = (each: KeyValueTable) => each.firstDeadlines(countMax, expiredByMs).map((one) => one.deadlineMs);
  expect(deadlinesIn(table)).toEqual(deadlinesIn(expected));
  const order = { reverse: random.below(2) === 0, keysOnly: random.below(2) === 0, expiredByMs };
  const entriesMax = random.between(0, 40);
  expect([...table.entriesIn(bounds, order, entriesMax)]).toEqual([...expected.entriesIn(bounds, order, entriesMax)]);
  const names = { ...order, keysOnly: true, namesOnly: true };
  const namesIn = (each: KeyValueTable) => Array.from(each.entriesIn(bounds, names, entriesMax), (entry) => entry.key);
  expect(namesIn(table)).toEqual(namesIn(expected));
  for (const leaseId of [1, 2]) {
    const keysMax = random.between(0, 40);
    expect(table.leaseKeys(leaseId, keysMax)).toEqual(expected.leaseKeys(leaseId, keysMax));
  }
}

function tableBelow(stored: MemoryTable): TableBelow {
  return {
    get: (key) => stored.get(key),
    peek: (key) => stored.get(key),
    count: (bounds, expiredByMs) => stored.count(bounds, expiredByMs),
    firstDeadlines: (countMax, byMs, isReplaced) =>
      stored
        .firstDeadlines(Infinity, byMs)
        .filter(({ key }) => !isReplaced(key))
        .slice(0, countMax),
    leaseKeys: (leaseId, keysMax) => stored.leaseKeys(leaseId, keysMax),
    entriesIn: (bounds, order, entriesMax) => stored.entriesIn(bounds, order, entriesMax),
  };
}

test("two memtables and the table below read as one table, while one after the other is stored", () => {
  const random = new SeededRandom(1);
  const expected = new MemoryTable();
  const file = new MemoryTable();
  const stored = tableBelow(file);
  let flushing = new Memtable(stored);
  let recent = new Memtable(flushing);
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
    const everything = [{ lower: "", upper: undefined }, { reverse: false, keysOnly: false }, 999] as const;
    const entries = [...flushing.entriesIn(...everything)];
    for (const { key } of Array.from(file.entriesIn(...everything))) file.delete(key);
    for (const each of entries) file.put(each);
    recent.moveTo(stored);
    flushing = recent;
    recent = new Memtable(flushing);
  }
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

test("MM2: a key that is renewed, and then gets a deadline before its first one, ends at that deadline", () => {
  const entry = { key: "a", value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 };
  const until = (deadlineMs: number) => ({ ...entry, expiry: { ttlMs: 100, deadlineMs } });
  const file = new MemoryTable();
  file.put(until(5));
  const table = new Memtable(tableBelow(file));
  table.put(until(9));
  table.put(until(2));
  expect([1, 2].map((timeMs) => table.count({ lower: "", upper: undefined }, timeMs))).toEqual([1, 0]);
});

test("MM3: the entry below a changed key is not read", () => {
  const old = { key: "a", value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 };
  const asked: boolean[] = [];
  const below: TableBelow = {
    get: () => old,
    peek: () => old,
    count: () => 1,
    leaseKeys: () => [],
    firstDeadlines: () => [],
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
