import { expect, test } from "vitest";
import { SeededRandom } from "../deterministic/seeded-random.ts";
import { NumberMap, placeOf } from "./number-map.ts";

test("has the entries of a Map, by ascending numbers", () => {
  const random = new SeededRandom(1);
  // Numbers of requests, with some that stay for long, and numbers beyond 32 bits.
  for (const first of [0, 2 ** 32 - 500, 2 ** 50]) {
    const [map, expected] = [new NumberMap<string>(), new Map<number, string>()];
    for (let next = 0; next < 4_000; next += 1) {
      const number = first + next;
      map.set(number, `v${next}`);
      expected.set(number, `v${next}`);
      const old = first + Math.max(0, next - random.pick([1, 3, 20, 300]));
      if (random.below(3) > 0) expect(map.delete(old)).toBe(expected.delete(old));
      const asked = first + Math.max(0, next - random.below(400));
      expect([map.get(asked), map.size]).toEqual([expected.get(asked), expected.size]);
    }
    const entries = [...expected].sort(([left], [right]) => left - right);
    expect(map.entries()).toEqual(entries);
    expect(map.values()).toEqual(entries.map(([, value]) => value));
    map.clear();
    expect([map.size, map.get(first), map.entries()]).toEqual([0, undefined, []]);
  }
});

test.each([16, 2_048, 65_536])("consecutive numbers fill no long run of %i places", (capacity) => {
  for (const first of [1, 2 ** 32 - 5, 2 ** 50]) {
    const places = Array.from({ length: capacity }, () => " ");
    for (let next = 0; next < capacity / 2; next += 1) {
      let place = placeOf(first + next, capacity);
      while (places[place] === "x") place = (place + 1) % capacity;
      places[place] = "x";
    }
    expect(places).toHaveLength(capacity);
    expect(places.join("").includes("x".repeat(8))).toBe(false);
  }
});

test("an entry can be replaced, and deleted while the entries are read", () => {
  const map = new NumberMap<string>().set(7, "a").set(7, "b").set(23, "c");
  for (const [number] of map.entries()) map.delete(number);
  expect([map.size, map.get(7), map.delete(7)]).toEqual([0, undefined, false]);
});
