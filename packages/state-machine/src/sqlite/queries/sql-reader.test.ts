import { isKeyInRange } from "@aspenjs/kv/internal";
import { expect, test } from "vitest";
import { sqlReaderOf } from "./sql-reader.ts";

const KEYS = ["a/1", "b/1", "b/2", "\u{10FFFF}\u{10FFFF}"];

test.each([
  ["SELECT 1", [], []],
  ["SELECT count(*) FROM kv", [], KEYS],
  ["SELECT count(*) FROM leases", [], KEYS],
  ['SELECT count(*) FROM "KV" WHERE key = ?', [], KEYS],
  ["SELECT * FROM kv WHERE key = ?", [], ["b/1"]],
  ["SELECT * FROM kv WHERE key > ?", [], KEYS.slice(2)],
  ["SELECT * FROM kv WHERE key = ? OR version = 1", ["b/"], ["b/1", "b/2"]],
  ["SELECT * FROM kv WHERE key <= ?", ["b/"], ["b/1"]],
])("%s with the prefixes %j can depend on the keys %j", (sql, keyPrefixes, expected) => {
  const ranges = sqlReaderOf(() => {}).rangesOf({ sql, parameters: ["b/1"], keyPrefixes });
  expect(KEYS.filter((key) => ranges.some((range) => isKeyInRange(key, range)))).toEqual(expected);
});
