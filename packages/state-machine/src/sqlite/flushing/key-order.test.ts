import fc from "fast-check";
import { expect, test } from "vitest";
import { KeyOrder } from "./key-order.ts";

function expectSorted(keys: Buffer[]): void {
  const order = new KeyOrder();
  for (const key of keys) order.add(Buffer.concat([Buffer.of(7), key, Buffer.of(7)]), 1, key.byteLength);
  const expected = [...keys.keys()].sort((left, right) => keys[left].compare(keys[right]));
  expect([...order.sorted()]).toEqual(expected);
}

test("sorts keys by their bytes, also equal ones and prefixes of others", () => {
  const key = fc.array(fc.constantFrom(0, 1, 97, 255), { maxLength: 6 }).map((bytes) => Buffer.from(bytes));
  fc.assert(fc.property(fc.array(key, { maxLength: 600, size: "max" }), expectSorted));
});

test("sorts long keys that differ only at their ends", () => {
  expectSorted(Array.from({ length: 1_000 }, (_, index) => Buffer.from(`${"p".repeat(4_000)}${(index * 37) % 1_000}`)));
});
