import { AssertionFailure, limits } from "@aspenjs/api";
import { encodeRow } from "@aspenjs/codec";
import { expect, test } from "vitest";
import { SCAN_ANSWER } from "./read-answer.ts";
import { encodeScanAnswer } from "./scan-answer.ts";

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
  }
});

test.each([
  ["a long key", { key: "k".repeat(limits.keyBytesMax + 1) }],
  ["a long value", { value: new Uint8Array(limits.valueBytesMax + 1) }],
  ["version 0", { version: 0 }],
  ["lease 0", { leaseId: 0 }],
])("an entry with %s is not written", (_name, change) => {
  expect(() => encodeScanAnswer([1, 5], pageOf([{ ...ENTRY, ...change }]))).toThrow(AssertionFailure);
});
