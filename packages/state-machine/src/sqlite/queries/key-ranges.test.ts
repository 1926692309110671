import { expect, test } from "vitest";
import { namedRanges } from "./key-ranges.ts";

const rangesOf = (where: string, parameters: readonly (string | number)[] = []) =>
  namedRanges(`SELECT * FROM kv WHERE ${where}`, parameters)?.ranges.map(({ lower, upper }) => [lower, upper]);

test.each([
  ["KEY = 'It''s'", [["It's", "It's\0"]]],
  ["key >= 'a' AND version > 1 AND key < 'b' ORDER BY key DESC", [["a", "b"]]],
  ["key > 'a' AND key <= 'b'", [["a\0", "b\0"]]],
  ["key BETWEEN 'a' AND 'c' AND key > 'b'", [["b\0", "c\0"]]],
  ["key IN ('a', 'b', 'b') AND key > 'a'", [["b", "b\0"]]],
  ["key > 'b' AND key < 'a'", []],
])("%s limits the keys", (where, expected) => {
  expect(rangesOf(where)).toEqual(expected);
});

test("parameters count in the order of the whole statement", () => {
  expect(namedRanges("SELECT ?, '?' FROM kv WHERE key = ?", ["a", "b"])?.ranges).toEqual([
    { lower: "b", upper: "b\0" },
  ]);
});

test.each([
  "NOT key = 'a'",
  "key = 'a' COLLATE NOCASE",
  "key = 'a' || 'b'",
  "key = 'a' IS FALSE",
  "key NOT IN ('a')",
  "key IN ('a', value_text)",
  "key = x'61'",
  "key = ?",
  "key = '\ud800'",
  "version BETWEEN 0 AND key = 'a'",
  "NOT (1 AND key = 'a' AND 1)",
  "CASE WHEN 1 AND key = 'a' AND 1 THEN 0 ELSE 1 END",
])("%s may match any key", (where) => {
  expect(rangesOf(where, [1])).toEqual([["", undefined]]);
});

test.each([
  ["WHERE key >= 'a' AND version = 1 AND key < 'b' ORDER BY key", true],
  ["WHERE key >= 'a' AND key > 'b'", false],
  ["WHERE key = 'a' AND key < 'b'", false],
  ["WHERE key >= 'b' AND key >= lower('A')", false],
  ["WHERE key >= 'b' AND name >= 'a'", false],
  ["WHERE key >= 'b' GROUP BY key HAVING key >= 'a'", false],
])("SQLite can search only for the bounds of the range: %s, %s", (clauses, expected) => {
  expect(namedRanges(`SELECT key AS name, version FROM kv ${clauses}`, [])?.areOnlyBounds).toBe(expected);
});

test.each(["key = 'a' OR 1", "key = 'a' UNION SELECT * FROM kv", "1 UNION VALUES ('a')"])(
  "a query with %s is not a plain SELECT",
  (where) => {
    expect(rangesOf(where)).toBeUndefined();
  },
);
