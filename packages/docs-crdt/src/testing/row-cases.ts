import type { AcceptanceCase } from "@aspenjs/ports/testing";
import { deepEqual } from "@aspenjs/runtime/internal/assertions";
import type { SortedStore } from "../ports/sorted-store.ts";
import type { DocumentStoreSubject } from "./document-store-subject.ts";

const bytes = (...values: readonly number[]): Uint8Array => Uint8Array.from(values);

function keysIn(
  store: SortedStore,
  from: Uint8Array,
  before: Uint8Array,
  limit = 100,
  isDescending = false,
): number[][] {
  return store.range({ from, before, limit, isDescending }).map(({ key }) => [...key]);
}

export const rowCases: readonly AcceptanceCase<DocumentStoreSubject>[] = [
  {
    name: "DS1: rows are in the order of the bytes of their keys, in both directions",
    async run(subject) {
      const store = await subject.open("rows");
      const keys = [bytes(1), bytes(1, 0), bytes(1, 255), bytes(2), bytes(0x7f), bytes(0x80), bytes(0xff, 0)];
      store.transaction(() => {
        for (const key of keys.toReversed()) store.put(key, key);
      });
      const all = keys.map((key) => [...key]);
      deepEqual(keysIn(store, bytes(), bytes(0xff, 0xff)), all);
      deepEqual(keysIn(store, bytes(), bytes(0xff, 0xff), 3, true), all.toReversed().slice(0, 3));
      deepEqual(keysIn(store, bytes(1, 0), bytes(2)), [
        [1, 0],
        [1, 255],
      ]);
      deepEqual(keysIn(store, bytes(1, 0), bytes(2), 1, true), [[1, 255]]);
      deepEqual(keysIn(store, bytes(3), bytes(4)), []);
    },
  },
  {
    name: "rows are replaced and deleted, and thousands of them keep their order",
    async run(subject) {
      const store = await subject.open("many");
      const keyOf = (number: number): Uint8Array => bytes(number >> 8, number & 255);
      store.transaction(() => {
        for (let number = 0; number < 3_000; number += 1) store.put(keyOf((number * 7) % 3_000), bytes(1));
        for (let number = 0; number < 3_000; number += 1) {
          if (number % 3 === 0) store.delete(keyOf(number));
          else if (number % 3 === 1) store.put(keyOf(number), bytes(2));
        }
        store.delete(bytes(99, 99, 99));
      });
      const rows = store.range({ from: bytes(), before: bytes(0xff), limit: 5_000 });
      const expected = Array.from({ length: 3_000 }, (_, number) => number).filter((number) => number % 3 !== 0);
      deepEqual(
        rows.map(({ key, value }) => [(key[0] ?? 0) * 256 + (key[1] ?? 0), value[0]]),
        expected.map((number) => [number, number % 3 === 1 ? 2 : 1]),
      );
      deepEqual([store.get(keyOf(3)), [...(store.get(keyOf(4)) ?? [])]], [undefined, [2]]);
    },
  },
  {
    name: "DS2: what was flushed is there after the store was opened again",
    async run(subject) {
      const store = await subject.open("kept");
      const value = bytes(1, 2, 3);
      store.transaction(() => store.put(bytes(9), value));
      value.fill(0);
      await store.flush();
      await store.close();
      const again = await subject.open("kept");
      deepEqual([...(again.get(bytes(9)) ?? [])], [1, 2, 3]);
    },
  },
];
