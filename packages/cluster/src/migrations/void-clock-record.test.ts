import { expect, test } from "vitest";
import { isVoid } from "./void-clock-record.ts";

test.each([
  ["a command of its own term is the last", "inLog", 3, 0, 4, false],
  ["a command of a later term is in the log", "inLog", 4, 0, 4, true],
  ["a later term is compacted", "compacted", 4, 0, 4, false],
  ["release 0.4.0 wrote it, and a later term is compacted", "compacted", 4, undefined, 4, true],
  ["release 0.3.0 may have led the compacted term", "compacted", 4, 0, 3, true],
])("KTI4: whether a record is void if %s", (_, kind, term, trustedOffsetMs, writeLevel, expected) => {
  const record = { term: 3, resumedMs: 0, offsetsMs: new Map(), trustedOffsetMs };
  const machine = { get: () => ({ value: Uint8Array.of(writeLevel) }) };
  expect(isVoid(record, { kind, term }, machine)).toBe(expected);
});
