import type { KeyValueEntry } from "@aspenjs/kv";
import { NEVER } from "@aspenjs/kv-rules/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, onTestFinished, test, vi } from "vitest";
import { SEQUENCE, type CachePart } from "./cache-layout.ts";
import { CacheReader } from "./cache-reader.ts";
import { EntryCache } from "./entry-cache.ts";
import { SharedCache } from "./shared-cache.ts";

const BYTES_MAX = 1_048_576;
const POSITION = { revision: 5, lastApplied: { term: 1, index: 9 }, logTimeMs: 800, expiredByMs: 800 };
const LABEL = { revision: 5, appliedIndex: 9, logTimeMs: 800, lagMs: 0 };

function entryOf(key: string, valueBytes = 0, modRevision = 1): KeyValueEntry {
  return { key, value: new Uint8Array(valueBytes).fill(modRevision), createRevision: 1, modRevision, version: 1 };
}

function createPair(bytesMax: number, pieceBytes: number) {
  const parts: CachePart[] = [];
  let reader!: CacheReader;
  const shared = new SharedCache(pieceBytes, (part) => {
    parts.push(part);
    if (part.kind === "header") reader = new CacheReader(part);
    else reader.add(part);
  });
  const cache = new EntryCache(bytesMax, pieceBytes);
  cache.beginWhole();
  cache.moveTo(shared);
  shared.setPosition(POSITION);
  shared.setAlone(true);
  return { cache, shared, reader, parts, read: (...keys: string[]) => reader.read(keys, BYTES_MAX)?.entries };
}

test.each([
  ["that evicts", 65_536, false],
  ["whose index grows", 2 ** 30, true],
])("a reader gets the last entry of a key or nothing from a cache %s", (_, bytesMax, isWhole) => {
  const random = new SeededRandom(1);
  const randomKey = (): string => `${random.pick(["k/", "é/", "ключ/"])}${random.below(isWhole ? 1_000 : 150)}`;
  const { cache, reader, shared } = createPair(bytesMax, 8_192);
  const present = new Map<string, KeyValueEntry>();
  let hitCount = 0;
  for (let revision = 1; revision <= 5_000; revision += 1) {
    const plain = entryOf(randomKey(), random.pick([0, 7, 127, 128, 900]), revision);
    const entry = random.below(3) === 0 ? { ...plain, leaseId: 2 ** 40 + revision } : plain;
    if (random.below(4) === 0) {
      cache.delete(entry.key);
      present.delete(entry.key);
    } else {
      cache.put(entry);
      present.set(entry.key, entry);
    }
    const key = randomKey();
    const found = reader.read([key], BYTES_MAX, revision % 2 === 0);
    if (found === undefined) continue;
    hitCount += 1;
    expect(found).toStrictEqual({ ...LABEL, entries: [present.get(key)] });
    found.entries[0]?.value.fill(255);
  }
  expect(hitCount).toBeGreaterThan(isWhole ? 4_999 : 500);
  expect([cache.isWhole, shared.readCount]).toEqual([isWhole, hitCount]);
});

test("several keys are read together or not at all, within a bound", () => {
  const { cache, reader, read } = createPair(65_536, 8_192);
  cache.put(entryOf("a", 500));
  expect(read("a", "absent", "a")).toEqual([entryOf("a", 500), undefined, entryOf("a", 500)]);
  expect(reader.read(["a", "a"], 1_000)).toBeUndefined();
  cache.put(entryOf("too large", 2_000));
  expect([read("a", "too large"), read("absent")]).toEqual([undefined, undefined]);
  expect(read("a")?.[0]?.value.buffer).toStrictEqual(entryOf("a", 500).value.buffer);
});

test.each<[string, (cache: EntryCache) => void]>([
  ["a put", (cache) => cache.put(entryOf("a", 8, 2))],
  ["a deletion", (cache) => cache.delete("a")],
  ["a clearing", (cache) => cache.clear()],
])("MSC1: a read during which %s takes place is dropped", (_, change) => {
  const { cache, reader } = createPair(65_536, 8_192);
  cache.put(entryOf("a", 8));
  function* keys() {
    yield "a";
    change(cache);
  }
  expect(reader.read(keys() as unknown as string[], BYTES_MAX)).toBeUndefined();
});

test("MSC4: entries that come and go, and a second cache, take no new shared memory", () => {
  const { cache, shared, parts, read } = createPair(2 ** 30, 8_192);
  const fillAndEmpty = (target: EntryCache, round: number): void => {
    for (let index = 0; index < 1_000; index += 1) target.put(entryOf(`job/${round}/${index}`, 200));
    for (let index = 0; index < 1_000; index += 1) target.delete(`job/${round}/${index}`);
  };
  for (let round = 0; round < 2; round += 1) fillAndEmpty(cache, round);
  const partCount = parts.length;
  for (let round = 2; round < 10; round += 1) fillAndEmpty(cache, round);
  cache.put(entryOf("old"));
  const second = new EntryCache(2 ** 30, 8_192);
  second.moveTo(shared);
  expect(read("old")).toBeUndefined();
  fillAndEmpty(second, 0);
  expect(parts).toHaveLength(partCount);
});

test("MSC5: no garbage in the shared memory makes a read throw or hang", () => {
  const random = new SeededRandom(2);
  const keys = Array.from({ length: 40 }, (_, index) => `key/${index}`);
  for (let round = 0; round < 100; round += 1) {
    const { cache, parts, reader } = createPair(4_096, 1_024);
    for (const key of keys) cache.put(entryOf(key, 8));
    for (const { kind, memory } of parts) {
      const words = new Uint32Array(memory);
      // A table without a free slot has no end.
      if (kind === "table" && round % 10 === 0) words.fill(random.pick([1, 0xffff_ffff]));
      for (let count = 0; count < words.length / 10; count += 1) {
        const at = random.between(SEQUENCE + 1, words.length - 1);
        words[at] = random.pick([0, 1, random.below(2_000), random.below(2 ** 32), 0xffff_ffff]);
      }
    }
    for (const key of keys) expect(reader.read([key], Infinity)?.entries[0]?.value.length ?? 0).toBeLessThan(1_024);
  }
});

test("MSC6: a key that only the reader uses stays in the cache, and few of its reads miss", () => {
  const { cache, read } = createPair(8_192, 1_024);
  cache.put(entryOf("often"));
  let missCount = 0;
  for (let index = 0; index < 1_000; index += 1) {
    cache.put(entryOf(`once/${index}`));
    if (read("often") !== undefined) continue;
    missCount += 1;
    expect(cache.get("often")).toBeDefined();
  }
  expect(missCount).toBeGreaterThan(5);
  expect(missCount).toBeLessThan(30);
});

test("a reader misses until it has the parts that a key needs", () => {
  const { cache, parts } = createPair(65_536, 8_192);
  cache.put(entryOf("a"));
  let late!: CacheReader;
  const answers = parts.map((part) => {
    if (part.kind === "header") late = new CacheReader(part);
    else late.add(part);
    return late.read(["a"], BYTES_MAX)?.entries;
  });
  expect(answers).toEqual([undefined, undefined, [entryOf("a")]]);
});

/** Counts the reader's checks of the lock, and lets the writer act before each of them. */
function watchChecks(beforeCheck = (_count: number) => {}) {
  const load = Atomics.load.bind(Atomics);
  const checks = { count: 0 };
  const spy = vi.spyOn(Atomics, "load").mockImplementation((words, index) => {
    checks.count += 1;
    beforeCheck(checks.count);
    return load(words, index);
  });
  onTestFinished(() => spy.mockRestore());
  return checks;
}

test("MSC7: a reader waits for a short change, and then sees its result", () => {
  const { cache, shared, reader, read } = createPair(65_536, 8_192);
  shared.beginChange();
  cache.put(entryOf("a"));
  const checks = watchChecks((count) => count === 100 && shared.endChange());
  expect(reader.waitUntilReadable()).toBe(true);
  expect(checks.count).toBeLessThan(105);
  expect(read("a")).toEqual([entryOf("a")]);
});

test.each([
  ["for a change that has outlasted one wait", ({ reader }) => expect(reader.waitUntilReadable()).toBe(false)],
  ["for the latest state on a node with other members", ({ shared }) => shared.setAlone(false)],
])("MSC7: a reader does not wait %s", (_, prepare) => {
  const pair = createPair(65_536, 8_192);
  pair.shared.beginChange();
  prepare(pair);
  const checks = watchChecks();
  expect(pair.reader.waitUntilReadable()).toBe(false);
  expect(checks.count).toBeLessThan(5);
});

function createExpiringPair() {
  const pair = createPair(2 ** 30, 8_192);
  const expiring = (key: string, deadlineMs: number) => ({ ...entryOf(key), expiry: { ttlMs: 500, deadlineMs } });
  pair.cache.put(expiring("gone", 800));
  pair.cache.put(expiring("early", 1_000));
  pair.cache.put({ ...expiring("late", 2_000), leaseId: 2 });
  pair.cache.put({ ...entryOf("leased"), leaseId: 99 });
  pair.shared.setClockOffset(900);
  return { ...pair, expiring };
}

test("MSC8: only the applied log time ends a key, and a read of the latest state misses a key that is due by the clock", () => {
  const { reader } = createExpiringPair();
  const outcomesAt = (nowMs: number, oldest: Parameters<CacheReader["read"]>[3] = "latest") =>
    ["gone", "early", "late", "leased"].map((key) => {
      const found = reader.read([key], BYTES_MAX, false, oldest, nowMs);
      return found === undefined ? "miss" : (found.entries[0]?.key ?? "absent");
    });
  expect(outcomesAt(99)).toEqual(["absent", "early", "late", "leased"]);
  expect(outcomesAt(100)).toEqual(["absent", "miss", "late", "leased"]);
  expect(outcomesAt(1_100)).toEqual(["absent", "miss", "miss", "leased"]);
  expect(outcomesAt(1_100, { revision: 5, logTimeMs: 800 })).toEqual(["absent", "early", "late", "leased"]);
  expect(outcomesAt(1_100, { revision: 5, logTimeMs: 801 })).toEqual(["miss", "miss", "miss", "miss"]);
});

test("MSC8: a hit has a key's expiry and the lag of the clock, and below write level 7 only the key's lease", () => {
  const { reader, shared, read, expiring } = createExpiringPair();
  const entries = [expiring("late", 2_000)];
  expect(reader.read(["late"], BYTES_MAX, false, "latest", 50)).toStrictEqual({ ...LABEL, lagMs: 150, entries });
  shared.setPosition({ ...POSITION, logTimeMs: 3_000, expiredByMs: NEVER });
  expect(read("late")).toStrictEqual([{ ...entryOf("late"), leaseId: 2 }]);
});
