import type { KeyValueEntry } from "@aspenjs/kv";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { EntryCache } from "./entry-cache.ts";

function entryOf(key: string, valueBytes = 0, modRevision = 1): KeyValueEntry {
  return { key, value: new Uint8Array(valueBytes).fill(modRevision), createRevision: 1, modRevision, version: 1 };
}

function times(count: number, task: (index: number) => void): void {
  for (let index = 0; index < count; index += 1) task(index);
}

test("MY2: keeps what is read again, within its bound", () => {
  const cache = new EntryCache(8_192, 1_024);
  cache.put(entryOf("often"));
  for (let index = 0; index < 1_000; index += 1) {
    cache.put(entryOf(`once/${index}`));
    expect(cache.get("often")).toBeDefined();
  }
  const kept = Array.from({ length: 1_000 }, (_, index) => cache.get(`once/${index}`)).filter(Boolean);
  expect(kept.length).toBeGreaterThan(50);
  expect(kept.length).toBeLessThan(8_192 / 64);
});

test("MY1: returns the last entry of a key, of any size, unless it was dropped", () => {
  const random = new SeededRandom(1);
  const randomKey = (): string => `${random.pick(["k/", "é/", "ключ/"])}${random.below(300)}`;
  const cache = new EntryCache(65_536, 8_192);
  const present = new Map<string, KeyValueEntry>();
  let hits = 0;
  for (let revision = 1; revision <= 20_000; revision += 1) {
    const key = randomKey();
    if (random.below(5) === 0) {
      cache.delete(key);
      present.delete(key);
    } else if (random.below(3) === 0) {
      const plain = entryOf(key, random.pick([0, 7, 100, 900, 5_000]), revision * 2 ** 20);
      const entry = random.below(3) === 0 ? { ...plain, leaseId: revision } : plain;
      cache.put(entry);
      present.set(key, entry);
    }
    const entry = cache.get(randomKey());
    if (entry === undefined) continue;
    hits += 1;
    expect(entry).toEqual(present.get(entry.key));
    // The value is the caller's own.
    entry.value.fill(255);
  }
  expect(hits).toBeGreaterThan(2_000);
  cache.clear();
  for (const key of present.keys()) expect(cache.get(key)).toBeUndefined();
  cache.put(entryOf("after"));
  expect(cache.get("after")).toBeDefined();
});

test.each<[string, (cache: EntryCache) => void]>([
  ["an entry made room for others", (cache) => times(1_000, (index) => cache.put(entryOf(`once/${index}`)))],
  ["an entry was too large", (cache) => cache.put(entryOf("large", 2_000))],
  ["all of them were dropped", (cache) => cache.clear()],
])("MY3: is not whole any more when %s", (_, forget) => {
  const cache = new EntryCache(8_192, 1_024);
  expect(cache.isWhole).toBe(false);
  cache.beginWhole();
  times(10, (index) => cache.put(entryOf(`first/${index}`)));
  cache.delete("first/1");
  expect(cache.isWhole).toBe(true);
  forget(cache);
  expect(cache.isWhole).toBe(false);
});

test("finds every one of many entries while there is room", () => {
  const cache = new EntryCache(2 ** 24);
  const keys = Array.from({ length: 50_000 }, (_, index) => `key/${index}`);
  for (const [index, key] of keys.entries()) {
    cache.put(entryOf(key, 8, index));
    const earlier = Math.floor(index / 2);
    expect(cache.get(`key/${earlier}`)?.modRevision).toBe(earlier);
  }
  for (const [index, key] of keys.entries()) expect(cache.get(key)?.modRevision).toBe(index);
});

test("MY2: uses the space of deleted entries again, also between those that stay", () => {
  const cache = new EntryCache(2 ** 30, 8_192);
  cache.beginWhole();
  times(20_000, (index) => {
    cache.put(entryOf(`job/${index}`, 200, index));
    if (index % 50 !== 0) cache.delete(`job/${index - 100}`);
  });
  expect(cache.byteLength).toBeLessThan(2.2 * 500 * 272);
  expect(cache.isWhole).toBe(true);
  times(400, (index) => expect(cache.get(`job/${50 * index}`)).toEqual(entryOf(`job/${50 * index}`, 200, 50 * index)));
});

test("MY2: gives memory up when its entries are deleted, and grows again", () => {
  const cache = new EntryCache(2 ** 30, 8_192);
  times(3, (round) => {
    times(2_000, (index) => cache.put(entryOf(`job/${index}`, 200, round)));
    times(2_000, (index) => expect(cache.get(`job/${index}`)?.modRevision).toBe(round));
    times(2_000, (index) => cache.delete(`job/${index}`));
    expect(cache.byteLength).toBe(2 * 8_192);
  });
});
