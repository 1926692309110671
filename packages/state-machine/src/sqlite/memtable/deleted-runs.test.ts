import { MemoryTable } from "@aspenjs/kv-rules";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, test } from "vitest";
import { Memtable } from "./memtable.ts";

const KEYS = 2_000;
const keyOf = (number: number): string => String(number).padStart(4, "0");
const entryOf = (key: string) => ({ key, value: new Uint8Array(), createRevision: 1, modRevision: 1, version: 1 });

function setUp(keyCount = KEYS) {
  const [stored, expected] = [new MemoryTable(), new MemoryTable()];
  for (let number = 0; number < keyCount; number += 1) {
    for (const table of [stored, expected]) table.put(entryOf(keyOf(number)));
  }
  const below = {
    readCount: 0,
    get: (key) => stored.get(key),
    peek: (key) => stored.get(key),
    count: (bounds) => stored.count(bounds),
    *entriesIn(...query) {
      for (const entry of stored.entriesIn(...query)) {
        below.readCount += 1;
        yield entry;
      }
    },
  };
  return { table: new Memtable(below), expected, below };
}

test.each([false, true])("taking keys from one end reads each only a few times (reverse: %s)", (reverse) => {
  const { table, below } = setUp();
  for (let taken = 0; taken < KEYS; taken += 10) {
    const entries = [...table.entriesIn({ lower: "", upper: undefined }, { reverse, keysOnly: true }, 10)];
    expect(entries[0].key).toBe(keyOf(reverse ? KEYS - 1 - taken : taken));
    for (const { key } of entries) table.delete(key);
  }
  expect(below.readCount).toBeLessThan(3 * KEYS);
});

test.each([false, true])("the first scan after a mass deletion reads few of its keys (reverse: %s)", (reverse) => {
  const { table, below } = setUp(10_000);
  const kept = [keyOf(4_000), keyOf(4_001)];
  for (let number = 0; number < 10_000; number += 1) if (!kept.includes(keyOf(number))) table.delete(keyOf(number));
  const entries = table.entriesIn({ lower: "", upper: undefined }, { reverse, keysOnly: true }, 10);
  expect(Array.from(entries, ({ key }) => key)).toEqual(reverse ? kept.toReversed() : kept);
  expect(below.readCount).toBeLessThan(2_500);
});

test.each([80, 1_500])(
  "scans are right while runs of up to %i keys are deleted and single keys return (MM4)",
  (runMax) => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const random = new SeededRandom(seed);
      const { table, expected } = setUp();
      for (let step = 0; step < (runMax < 100 ? 200 : 30); step += 1) {
        const start = random.below(KEYS);
        const restored = entryOf(keyOf(random.below(KEYS)) + random.pick(["", "", "+"]));
        const end = start + random.below(runMax);
        for (const each of [table, expected]) {
          for (let number = start; number < end; number += 1) each.delete(keyOf(number));
          each.put(restored);
        }
        const [lower, upper] = [keyOf(random.below(KEYS)), keyOf(random.below(KEYS))].sort();
        const query = [{ lower, upper }, { reverse: random.below(2) === 0, keysOnly: true }, random.between(1, 100)];
        const keysIn = (each) => Array.from(each.entriesIn(...query), ({ key }) => key);
        expect(keysIn(table), `seed ${seed}, step ${step}`).toEqual(keysIn(expected));
      }
    }
  },
);
