import { compareKeys } from "@aspenjs/kv";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { SortedKeys } from "./sorted-keys.ts";

describe("sorted keys", () => {
  test("many keys that are added and deleted in any order stay sorted across blocks", async () => {
    const everyKey = Array.from({ length: 3_000 }, (_, i) => `${String.fromCodePoint(0xd000 + (i % 40) * 0x80)}${i}`);
    const names = everyKey.map((key) => (key.isWellFormed() ? key : `x${key.slice(1)}`));
    await fc.assert(
      fc.property(
        fc.shuffledSubarray([...new Set(names)], { minLength: 1_500 }),
        fc.integer({ min: 2, max: 9 }),
        fc.tuple(fc.constantFrom(...names), fc.option(fc.constantFrom(...names), { nil: undefined })),
        (added, keepEvery, [first, second]) => {
          const isInOrder = second === undefined || compareKeys(first, second) <= 0;
          const [lower, upper] = isInOrder ? [first, second] : [second, first];
          const keys = new SortedKeys();
          for (const key of added) keys.add(key);
          const kept = added.filter((_, position) => position % keepEvery === 0);
          for (const key of added) if (!kept.includes(key)) keys.delete(key);
          const expected = kept
            .filter((key) => compareKeys(key, lower) >= 0 && (upper === undefined || compareKeys(key, upper) < 0))
            .sort(compareKeys);
          expect([...keys.ascending({ lower, upper })]).toEqual(expected);
          expect([...keys.descending({ lower, upper })]).toEqual(expected.toReversed());
          expect(keys.count({ lower, upper })).toBe(expected.length);
          expect(keys.size).toBe(kept.length);
        },
      ),
      { numRuns: 5 },
    );
  });

  test("keys that are added without a pause are as sorted as others", () => {
    const keys = new SortedKeys();
    const added = Array.from({ length: 10_000 }, (_, i) => String((i * 7_919) % 10_000).padStart(5, "0"));
    for (const [position, key] of added.entries()) {
      keys.add(key);
      if (position % 3_000 === 0) expect(keys.count({ lower: "", upper: undefined })).toBe(position + 1);
    }
    expect([...keys.ascending({ lower: "", upper: undefined })]).toEqual(added.toSorted());
  });

  test("queries between any number of additions, and after deletions of whole blocks, see the keys in order", () => {
    const random = new SeededRandom(1);
    const anyKey = () => String(random.below(10_000)).padStart(4, "0");
    const [keys, expected] = [new SortedKeys(), new Set<string>()];
    for (let round = 0; round < 200; round += 1) {
      for (const key of Array.from({ length: random.pick([1, 20, 200, 2_000]) }, anyKey)) {
        if (!expected.has(key)) keys.add(key);
        expected.add(key);
      }
      const [lower = "", upper = ""] = [random.pick(["", anyKey()]), random.pick(["x", anyKey()])].sort();
      const inside = [...expected].filter((key) => key >= lower && key < upper).sort();
      expect(keys.count({ lower, upper })).toBe(inside.length);
      const found =
        round % 2 === 0 ? [...keys.ascending({ lower, upper })] : [...keys.descending({ lower, upper })].reverse();
      expect(found.join()).toBe(inside.join());
      for (const key of random.below(5) === 0 ? inside : []) {
        keys.delete(key);
        expected.delete(key);
      }
    }
  });

  test("queries leave out the keys that have expired by their time, also after deadlines have changed", () => {
    const random = new SeededRandom(1);
    const anyKey = () => String(random.below(3_000)).padStart(4, "0");
    const [keys, deadlines] = [new SortedKeys(), new Map<string, number>()];
    for (let round = 0; round < 100; round += 1) {
      for (const key of Array.from({ length: random.pick([1, 20, 500]) }, anyKey)) {
        const deadlineMs = random.pick([Infinity, random.between(1, 9)]);
        if (deadlines.has(key)) keys.setDeadline(key, deadlineMs);
        else keys.add(key, deadlineMs);
        deadlines.set(key, deadlineMs);
        if (random.below(4) === 0 && deadlines.delete(key)) keys.delete(key);
      }
      const [lower = "", upper = ""] = [random.pick(["", anyKey()]), random.pick(["x", anyKey()])].sort();
      const byMs = random.below(10);
      const live = [...deadlines].flatMap(([key, ms]) => (key >= lower && key < upper && ms > byMs ? key : [])).sort();
      expect(keys.count({ lower, upper }, byMs)).toBe(live.length);
      expect([...keys.ascending({ lower, upper }, byMs)].join()).toBe(live.join());
      expect([...keys.descending({ lower, upper }, byMs)].reverse().join()).toBe(live.join());
    }
  });

  test("a set can be used again after all keys were deleted", () => {
    const keys = new SortedKeys();
    const everything = { lower: "", upper: undefined };
    for (let i = 0; i < 1_200; i += 1) keys.add(String(i));
    for (let i = 0; i < 1_200; i += 1) keys.delete(String(i));
    expect([[...keys.ascending(everything)], [...keys.descending(everything)], keys.count(everything)]).toEqual([
      [],
      [],
      0,
    ]);
    keys.add("again");
    expect([...keys.ascending(everything)]).toEqual(["again"]);
  });
});
