import type { WatchFilter } from "@aspenjs/kv";
import { isWatched } from "@aspenjs/kv/internal";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { WatchIndex } from "./watch-index.ts";

const text = fc.string({ unit: fc.constantFrom("a", "b", "\uFFFD", "\u{1F332}"), maxLength: 3 });
const key = text.filter((name) => name !== "");
const filter: fc.Arbitrary<WatchFilter> = fc.oneof(
  key.map((name) => ({ kind: "key" as const, key: name })),
  text.map((prefix) => ({ kind: "prefix" as const, prefix })),
  fc.tuple(text, text).map(([start, end]) => ({ kind: "range" as const, start, end })),
);

test("the watchers of a key are found, each once, while watches are added and removed", async () => {
  const step = fc.record({ filter, removes: fc.option(fc.nat(), { nil: undefined }), key });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const index = new WatchIndex<number>();
      const watchers = new Map<number, WatchFilter>();
      for (const [number, { filter: added, removes, key: wanted }] of steps.entries()) {
        index.add(added, number);
        watchers.set(number, added);
        const removed = removes === undefined ? undefined : [...watchers][removes % watchers.size];
        if (removed !== undefined) {
          index.remove(removed[1], removed[0]);
          watchers.delete(removed[0]);
        }
        const found: number[] = [];
        index.forEachMatch(wanted, (watcher) => found.push(watcher));
        const expected = [...watchers].filter(([, other]) => isWatched(other, wanted)).map(([other]) => other);
        expect(found.toSorted((left, right) => left - right)).toEqual(expected);
        expect(index.size).toBe(watchers.size);
        expect(index.watchers().toSorted((left, right) => left - right)).toEqual([...watchers.keys()]);
      }
    }),
    { seed: 1, numRuns: 500 },
  );
});

test("a look-up costs the matches, not the number of watches", () => {
  const index = new WatchIndex<number>();
  const count = 5_000;
  for (let number = 0; number < count; number += 1) {
    const name = String(number).padStart(6, "0");
    index.add({ kind: "prefix", prefix: `${name}/` }, number);
    index.add({ kind: "range", start: `${name}/`, end: `${name}0` }, count + number);
  }
  let found = 0;
  for (let number = 0; number < count; number += 1) {
    index.forEachMatch(`${String(number).padStart(6, "0")}/k`, () => (found += 1));
  }
  expect(found).toBe(2 * count);
});
