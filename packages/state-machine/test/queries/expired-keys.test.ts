/** What queries see of keys with a time to live, and their plans at write level 7. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SqlStatementGate } from "../../src/sqlite/queries/sql-statement-gate.ts";
import { performSqlTask, type SqlTask } from "../../src/sqlite/queries/sql-task.ts";
import { applied } from "../../src/testing/applying.ts";
import { boundSet, grantOf, timedSet, transactionOf, TTL_MS } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { assembleMachine, newDirectory } from "../sqlite/sqlite-subject.ts";

/** The states after each part of the log. In the last two, the keys `ended/` are past their deadlines. */
const STATES = ["none expired", "below level 7", "some expired"] as const;
type State = (typeof STATES)[number];

const gate = new SqlStatementGate();
const START_MS = new LogScript().logTimeMs;
const COUNT = "SELECT count(*) FROM kv WHERE key >= 'e' AND key < 'm'";
const BY_KEYS_ALONE = /^SEARCH main.entries USING COVERING INDEX sqlite_autoindex_entries_1/;
let root: string;

function logOf(state: State): LogScript {
  const log = new LogScript();
  log.write(timedSet("own/level 0"));
  log.command({ kind: "raiseWriteLevel", level: 2 });
  log.write(timedSet("own/level 2"));
  for (const command of [grantOf(9_000), boundSet("bound", 9_000)]) log.write(command);
  for (const first of [1_000, 1_600]) {
    const keys = Array.from({ length: 600 }, (_, item) => `live/${first + item}`);
    log.write(transactionOf(...keys.map((key) => ({ ...timedSet(key), value: bytesOf("{}") }))));
  }
  log.write(transactionOf(timedSet("ended/1", 100), timedSet("ended/2", 100)));
  if (state !== "none expired") log.logTimeMs += 100;
  log.command({ kind: "raiseWriteLevel", level: state === "below level 7" ? 6 : 7 });
  return log;
}

function outcomeOf(state: string, sql: string, more: Partial<SqlTask> = {}) {
  const task = { databasePath: join(root, state, "state.sqlite"), sql, keyPrefixes: [], parameters: [] };
  return performSqlTask({ ...task, appliedIndexMin: 0, deadlineMs: 1_000, isFileVerified: true, ...more }, gate);
}

function rowsOf(state: State, sql: string, more: Partial<SqlTask> = {}): readonly (readonly unknown[])[] {
  const outcome = outcomeOf(state, sql, more);
  if (outcome.kind !== "read") throw new Error(JSON.stringify(outcome));
  return outcome.result.rows;
}

function planOf(state: State, sql: string): string {
  return rowsOf(state, `EXPLAIN QUERY PLAN ${sql}`)
    .map((row) => row[3])
    .join("\n");
}

async function store(name: string, state: State): Promise<void> {
  const machine = await assembleMachine(join(root, name));
  await applied(machine, logOf(state).entries);
  await machine.close();
}

beforeAll(async () => {
  root = await newDirectory();
  for (const state of STATES) await store(state, state);
});
afterAll(() => rmSync(root, { recursive: true }));

test.each([
  [COUNT, 1_202, 1_200],
  ["SELECT count(*) FROM kv WHERE key < 'f'", 3, 1],
  ["SELECT count(version) FROM kv", 1_205, 1_203],
  ["SELECT count(*) FROM kv AS a JOIN kv AS b USING (key)", 1_205, 1_203],
])("only write level 7 skips expired keys: %s", (sql, stored, live) => {
  for (const keyPrefixes of [[], [""], ["b", "e", "l", "o"]]) {
    expect(STATES.map((state) => rowsOf(state, sql, { keyPrefixes })[0]?.[0])).toEqual([stored, stored, live]);
  }
});

test("a key with a time to live has a deadline, and neither a lease nor a row in the view of leases", () => {
  const sql = "SELECT key, lease_id, deadline_ms, remaining_ms FROM kv WHERE key < 'c' OR key > 'o' ORDER BY key";
  expect(rowsOf("some expired", sql)).toEqual([
    ["bound", 9_000, null, null],
    ["own/level 0", null, START_MS + TTL_MS, TTL_MS - 100],
    ["own/level 2", null, START_MS + TTL_MS, TTL_MS - 100],
  ]);
  expect(rowsOf("some expired", "SELECT key FROM kv WHERE lease_id IS NOT NULL")).toEqual([["bound"]]);
  for (const state of STATES) expect(rowsOf(state, "SELECT lease_id, key_count FROM leases")).toEqual([[9_000, 1]]);
});

test("the time that is left counts from the cluster's clock, but that clock skips no key", () => {
  const sql = "SELECT remaining_ms FROM kv WHERE key = 'live/1000'";
  const remaining = [0, START_MS + 500.5, START_MS + 2 * TTL_MS].map((nowMs) => rowsOf("some expired", sql, { nowMs }));
  expect(remaining.flat(2)).toEqual([TTL_MS - 100, TTL_MS - 501, 1]);
  expect(outcomeOf("some expired", sql)).toMatchObject({ result: { logTimeMs: START_MS + 100 } });
});

test("rows come by key although a condition names the deadline", () => {
  const keys = rowsOf("none expired", `SELECT key FROM kv WHERE deadline_ms = ${START_MS + TTL_MS} LIMIT 2`);
  expect(keys.flat()).toEqual(["live/1000", "live/1001"]);
});

// Each fails if SQLite evaluates it over an expired key, whose value is no JSON.
test.each([
  "SELECT count(*) FROM kv WHERE key >= 'e' AND key <= 'live/1000' AND json(value_text) = '{}'",
  "SELECT count(*) FROM kv WHERE (key = 'ended/1' AND json(value_text) = '{}') OR (key = 'live/1000' AND version = 1)",
])("the value of an expired key cannot fail a query: %s", (sql) => {
  expect(rowsOf("some expired", sql)).toEqual([[1]]);
});

test("a count of many keys reads no row, with or without expired keys", () => {
  expect(planOf("none expired", COUNT)).toMatch(BY_KEYS_ALONE);
  expect(planOf("some expired", COUNT)).toMatch(BY_KEYS_ALONE);
  expect(planOf("some expired", COUNT)).toMatch(/SEARCH expired USING COVERING INDEX/);
});

test.each([
  "SELECT key FROM kv WHERE lease_id = 9000",
  "SELECT key FROM leases JOIN kv USING (lease_id) WHERE ttl_ms > 0 AND leases.lease_id = 9000",
])("the keys of a lease are found through the index of leases: %s", (sql) => {
  expect(planOf("some expired", sql)).toMatch(/INDEX entries_by_lease \(lease_id=\?\)/);
  expect(rowsOf("some expired", sql)).toEqual([["bound"]]);
});

test("a query of few keys verifies their deadlines by itself", async () => {
  const sql = "SELECT count(*) FROM kv WHERE key >= 'e' AND key < 'f' AND lease_id IS NULL";
  expect(rowsOf("some expired", sql, { isFileVerified: false })).toEqual([[0]]);
  expect(outcomeOf("some expired", COUNT, { isFileVerified: false })).toEqual({ kind: "unverified" });
  await store("damaged", "some expired");
  const file = new BetterSqlite3(join(root, "damaged", "state.sqlite"));
  file.exec("UPDATE entries SET deadline_ms = deadline_ms + 4096 WHERE key = 'ended/1'").close();
  for (const query of [sql, "SELECT key FROM kv"]) {
    expect(outcomeOf("damaged", query)).toMatchObject({ kind: "refused", code: "corrupt" });
  }
});
