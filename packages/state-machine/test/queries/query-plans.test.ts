/** The plans of frequent queries, since with a million keys another plan takes 20 times as long. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { performSqlTask } from "../../src/sqlite/queries/sql-task.ts";
import { SqlStatementGate } from "../../src/sqlite/queries/sql-statement-gate.ts";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { assembleMachine, newDirectory } from "../sqlite/sqlite-subject.ts";

const gate = new SqlStatementGate();
const ONE_PREFIX = ["a/"];
const TWO_PREFIXES = ["a/", "b/"];
const BY_STORED_ORDER = /^SCAN main.entries/;
const BY_KEYS_ALONE = /^SEARCH main.entries USING COVERING INDEX sqlite_autoindex_entries_1/;
const BY_EACH_KEY = /^SEARCH main.entries USING INDEX sqlite_autoindex_entries_1/;
const BY_VISIBLE_ROWS =
  /^CO-ROUTINE kv\nSEARCH main.entries USING INTEGER PRIMARY KEY \(rowid=\?\)\nLIST SUBQUERY \d+\n(?:MULTI-INDEX OR\nINDEX 1\n)?SEARCH main.entries USING (?:COVERING )?INDEX/;
let directory: string;

function rowsOf(sql: string, keyPrefixes: readonly string[] = []): readonly (readonly unknown[])[] {
  const databasePath = join(directory, "state.sqlite");
  const task = { databasePath, sql, keyPrefixes, parameters: [], appliedIndexMin: 0, deadlineMs: 1_000 };
  const outcome = performSqlTask({ ...task, isFileVerified: true }, gate);
  if (outcome.kind !== "read") throw new Error(JSON.stringify(outcome));
  return outcome.result.rows;
}

beforeAll(async () => {
  directory = await newDirectory();
  const machine = await assembleMachine(directory);
  const log = new LogScript();
  const value = bytesOf("{}");
  // Stored in another order than that of the keys, some of them at one revision.
  log.command({ kind: "setMulti", pairs: ["b/2", "a/3", "b/1", "a/1"].map((key) => ({ key, value })) });
  log.command({ kind: "set", key: "a/2", value });
  log.command({ kind: "set", key: "\u0000system", value: bytesOf("{") });
  await machine.apply(log.entries);
  await machine.close();
});

afterAll(() => rm(directory, { recursive: true }));

test.each([
  ["SELECT count(*), max(mod_revision) FROM kv", BY_STORED_ORDER, BY_VISIBLE_ROWS, BY_VISIBLE_ROWS],
  ["SELECT count(*) FROM kv WHERE key LIKE 'a/%'", BY_KEYS_ALONE, /^CO-ROUTINE kv\nSEARCH/, BY_VISIBLE_ROWS],
  ["SELECT lease_id, count(*) FROM kv GROUP BY lease_id", BY_STORED_ORDER, BY_VISIBLE_ROWS, BY_VISIBLE_ROWS],
  ["SELECT sum(length(value)) FROM kv", BY_STORED_ORDER, BY_VISIBLE_ROWS, BY_VISIBLE_ROWS],
  ["SELECT key FROM kv ORDER BY mod_revision DESC LIMIT 10", BY_STORED_ORDER, BY_VISIBLE_ROWS, BY_VISIBLE_ROWS],
  ["SELECT max(version) FROM kv WHERE key > 'a/' AND key < 'b/'", BY_EACH_KEY, BY_VISIBLE_ROWS, BY_VISIBLE_ROWS],
  ["SELECT value FROM kv WHERE key = 'a/1'", BY_EACH_KEY, /^CO-ROUTINE kv\nSEARCH/, /^CO-ROUTINE kv\n/],
  ["SELECT * FROM kv LIMIT 10", BY_EACH_KEY, /^CO-ROUTINE kv\nSEARCH/, /^CO-ROUTINE kv\n/],
])("%s", (sql, withoutPrefix, withOne, withTwo) => {
  const planFor = (keyPrefixes: readonly string[]): string =>
    rowsOf(`EXPLAIN QUERY PLAN ${sql}`, keyPrefixes)
      .map((row) => row[3])
      .join("\n");
  expect(planFor([])).toMatch(withoutPrefix);
  expect(planFor(ONE_PREFIX)).toMatch(withOne);
  expect(planFor(TWO_PREFIXES)).toMatch(withTwo);
});

test.each([
  ["SELECT key FROM kv", ["a/1", "a/2", "a/3", "b/1", "b/2"]],
  ["SELECT key FROM kv WHERE version = 1 LIMIT 3", ["a/1", "a/2", "a/3"]],
  ["SELECT key FROM kv ORDER BY mod_revision DESC", ["a/2", "a/1", "a/3", "b/1", "b/2"]],
  ["SELECT key FROM kv ORDER BY mod_revision LIMIT 2", ["a/1", "a/3"]],
  ["SELECT group_concat(key) FROM kv", ["a/1,a/2,a/3,b/1,b/2"]],
])("rows come by key where the query names no other order: %s", (sql, expected) => {
  for (const keyPrefixes of [[], TWO_PREFIXES]) expect(rowsOf(sql, keyPrefixes).flat()).toEqual(expected);
});

// Each fails if SQLite evaluates it over the system key, whose value is no JSON.
test.each([
  "SELECT count(*) FROM kv WHERE json(value_text) = '{}'",
  "SELECT count(json(value_text)) FROM kv",
  "SELECT count(*) FROM kv WHERE json(value_text) = '{}' AND version = 1 AND length(key) > 1",
  "SELECT count(*) FROM kv WHERE unlikely(json(value_text) = '{}') AND lease_id IS NULL",
  "SELECT count(*), max(version) FROM kv GROUP BY json(value_text)",
])("no term is evaluated over hidden keys: %s", (sql) => {
  expect(rowsOf(sql)[0]?.[0]).toBe(5);
  expect(rowsOf(sql, ["a/1", "a/2"])[0]?.[0]).toBe(2);
});
