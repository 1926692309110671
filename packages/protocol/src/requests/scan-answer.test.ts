import { encodeRow } from "@aspenjs/codec";
import { limits } from "@aspenjs/kv";
import { AssertionFailure } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { decodeClientAnswer, encodeClientAnswer } from "./client-answer.ts";
import { SCAN_ANSWER } from "./read-answer.ts";
import { decodeScanAnswer, encodeScanAnswer } from "./scan-answer.ts";

const ENTRY = { key: "a", value: new Uint8Array(1), createRevision: 1, modRevision: 1, version: 1 };
const pageOf = (entries, more = {}) => {
  const label = { consistency: "stale", appliedIndex: 300, revision: 2 ** 40 } as const;
  return { ...label, entries, count: entries.length, isTruncated: false, ...more };
};

test.each([0, 1, 23, 24, 300])("a page of %i entries has the bytes of its row", (length) => {
  const entries = Array.from({ length }, (_, at) => ({
    key: (at % 3 === 0 ? "🌲" : "k").repeat(1 + (at % 200)),
    value: new Uint8Array(at).fill(at),
    createRevision: 2 ** (at % 53),
    modRevision: 2 ** ((at + 8) % 53),
    version: 1 + at,
    ...(at % 2 === 0 ? {} : { leaseId: at ** 4 }),
  }));
  for (const page of [pageOf(entries), pageOf(entries, { isTruncated: true, continuation: "next" })]) {
    expect(Buffer.from(encodeScanAnswer([1, 5], page)).equals(encodeRow([1, 5, ...SCAN_ANSWER.cells(page)]))).toBe(
      true,
    );
    expect(decodeScanAnswer([1, 5], encodeScanAnswer([1, 5], page))).toStrictEqual(page);
  }
});

test.each([
  [0, "é".repeat(limits.keyBytesMax / 2 + 1)],
  [0, 1],
  [1, new Uint8Array(limits.valueBytesMax + 1)],
  [1, "text"],
  [2, 0],
  [3, -1],
  [4, null],
  [5, 0],
  [6, null],
])("an entry with a wrong cell %i is not read (%#)", (position, cell) => {
  const entry = ["a", ENTRY.value, 1, 1, 1, null];
  const read = () => decodeScanAnswer([1, 5], encodeRow([1, 5, 0, 1, 1, [entry], 1, false, null]));
  expect(read()?.entries).toEqual([ENTRY]);
  entry[position] = cell;
  expect(read()).toBeUndefined();
});

test("each value has an ArrayBuffer of its own, so an application that keeps it retains no page", () => {
  const { entries } = decodeScanAnswer([1, 5], encodeScanAnswer([1, 5], pageOf([ENTRY, ENTRY])));
  expect(entries.map(({ value }) => value.buffer.byteLength)).toEqual([1, 1]);
});

test.each([
  ["a long key", { key: "k".repeat(limits.keyBytesMax + 1) }],
  ["a long value", { value: new Uint8Array(limits.valueBytesMax + 1) }],
  ["version 0", { version: 0 }],
  ["lease 0", { leaseId: 0 }],
])("an entry with %s is not written", (_name, change) => {
  expect(() => encodeScanAnswer([1, 5], pageOf([{ ...ENTRY, ...change }]))).toThrow(AssertionFailure);
});

test.each([true, false])("the values of a getMulti are views of the response only on request (%s)", (sharesBytes) => {
  const bytes = encodeClientAnswer("getMulti", pageOf([ENTRY]));
  const [entry] = decodeClientAnswer("getMulti", bytes, sharesBytes).entries;
  expect([entry, entry.value.buffer === bytes.buffer]).toEqual([ENTRY, sharesBytes]);
});
