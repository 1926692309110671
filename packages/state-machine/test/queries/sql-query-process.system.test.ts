import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine, SqlReader, SqlReading, SqlReadResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { ENDLESS, LARGE_QUERIES, LARGE_QUERY_DEADLINE_MS } from "./endless-queries.ts";

const KV_COLUMNS = [
  "key",
  "value",
  "value_text",
  "version",
  "create_revision",
  "mod_revision",
  "lease_id",
  "large_value",
  "deadline_ms",
  "remaining_ms",
];

let directory: string;
let machine: KeyValueStateMachine;
let sql: SqlReader;

function reading(text: string, more: Partial<SqlReading> = {}): SqlReading {
  return { sql: text, parameters: [], keyPrefixes: [], appliedIndexMin: 0, deadlineMs: 20_000, ...more };
}

async function rows(text: string, more: Partial<SqlReading> = {}): Promise<SqlReadResult["rows"]> {
  return (await sql.read(reading(text, more))).rows;
}

async function refusal(text: string, more: Partial<SqlReading> = {}): Promise<AspenError> {
  try {
    await sql.read(reading(text, more));
  } catch (error) {
    if (error instanceof AspenError) return error;
    throw error;
  }
  throw new Error(`it was answered: ${text}`);
}

beforeAll(async () => {
  directory = await newDirectory();
  machine = await openMachine({ directory: join(directory, "state"), sqlProcessesMax: 2 });
  const log = new LogScript();
  log.command({ kind: "leaseGrant", leaseId: 7, ttlMs: 60_000 });
  log.command({ kind: "leaseGrant", leaseId: 8, ttlMs: 60_000 });
  log.set("a/1", "one");
  log.set("a/2", "two");
  log.command({ kind: "set", key: "b/1", value: bytesOf("hidden from a"), leaseId: 7 });
  log.command({ kind: "set", key: "b/2", value: new Uint8Array([0xff, 0x00]), leaseId: 7 });
  log.command({ kind: "set", key: "a/3", value: bytesOf("leased"), leaseId: 8 });
  log.set("\u0000system", "never shown");
  const outcome = await machine.apply(log.entries);
  if (outcome.kind !== "applied") throw new Error(outcome.fault.message);
  if (machine.sql === undefined) throw new Error("this machine has SQL");
  sql = machine.sql;
});

afterAll(async () => {
  await machine.close();
  await rm(directory, { recursive: true });
});

describe("a query returns", () => {
  test("the columns of both views, and the applied position", async () => {
    const all = await sql.read(reading("SELECT * FROM kv ORDER BY key"));
    expect(all.columns).toEqual(KV_COLUMNS);
    expect(all.rows.map((row) => row[0])).toEqual(["a/1", "a/2", "a/3", "b/1", "b/2"]);
    expect(all.rows[0]?.slice(1, 3)).toEqual([new Uint8Array([0x6f, 0x6e, 0x65]), "one"]);
    expect(all.appliedIndex).toBe(machine.appliedState.lastApplied.index);
    expect(all.revision).toBe(machine.revision);
    const leases = await sql.read(reading("SELECT * FROM leases"));
    expect(leases.columns).toEqual(["lease_id", "ttl_ms", "deadline_ms", "key_count"]);
    expect(leases.rows).toEqual([7, 8].map((id) => [id, 60_000, machine.lease(id)?.deadlineMs, id === 7 ? 2 : 1]));
  });

  test.each<[string, SqlReading["parameters"], SqlReadResult["rows"]]>([
    ["SELECT count(*), max(mod_revision) FROM kv WHERE key LIKE 'a%'", [], [[3, 5]]],
    [
      "VALUES (1, 'x'), (2.5, NULL)",
      [],
      [
        [1, "x"],
        [2.5, null],
      ],
    ],
    ["/* a comment */ -- another\n select 1;  -- and the end", [], [[1]]],
    ["WITH entries AS (SELECT 4 AS n) SELECT n FROM entries", [], [[4]]],
    [
      "SELECT typeof(?), typeof(?), typeof(?), typeof(?), typeof(?), ?",
      [1, 1.5, true, "t", null, 9n],
      [["integer", "real", "integer", "text", "null", 9]],
    ],
    ["SELECT ?, ?", ["one", new Uint8Array([7])], [["one", new Uint8Array([7])]]],
    ["SELECT 9223372036854775807, -9007199254740991, 9e999", [], [[9223372036854775807n, -9007199254740991, Infinity]]],
    ["SELECT value FROM json_each('[1,2]') UNION ALL SELECT \"atom\" FROM json_tree('3')", [], [[1], [2], [3]]],
    ["SELECT 'sqlite_schema pragma_x', key FROM kv WHERE key = 'a/1'", [], [["sqlite_schema pragma_x", "a/1"]]],
    ["SELECT key FROM temp.kv WHERE key IN (SELECT 'a/1')", [], [["a/1"]]],
    ["SELECT \"key\", [version], `lease_id` FROM 'kv' WHERE key = 'a/3'", [], [["a/3", 1, 8]]],
    ["SELECT row_number() OVER (ORDER BY key) FROM kv LIMIT 1", [], [[1]]],
  ])("%s", async (text, parameters, expected) => {
    expect(await rows(text, { parameters })).toEqual(expected);
  });

  test("rows through the index of keys", async () => {
    const plan = await rows("EXPLAIN QUERY PLAN SELECT value FROM kv WHERE key = ?", { parameters: ["a/1"] });
    expect(String(plan[0]?.[3])).toMatch(/^SEARCH main.entries USING INDEX/);
    const [prefix] = await rows("EXPLAIN QUERY PLAN SELECT 1 FROM kv WHERE key > 'a'", { keyPrefixes: ["a/"] });
    expect(prefix).toBeDefined();
  });
});

describe("with key prefixes, a query sees", () => {
  const keyPrefixes = ["a/", "nothing/"];

  test("the keys with these prefixes and their leases", async () => {
    expect(await rows("SELECT key FROM kv", { keyPrefixes })).toEqual([["a/1"], ["a/2"], ["a/3"]]);
    expect(await rows("SELECT lease_id, key_count FROM leases", { keyPrefixes })).toEqual([[8, 1]]);
    expect(await rows("SELECT lease_id FROM leases", { keyPrefixes: ["b/", "a/3"] })).toEqual([[7], [8]]);
    // Lease 7 has another key, too.
    expect(await rows("SELECT lease_id FROM leases", { keyPrefixes: ["b/2", "a/3"] })).toEqual([[8]]);
    expect(await rows("SELECT count(*) FROM kv", { keyPrefixes: ["\u0000"] })).toEqual([[0]]);
    expect(await rows("SELECT count(*) FROM kv", { keyPrefixes: ["'; --", "a/'"] })).toEqual([[0]]);
    expect(await rows("SELECT count(*) FROM kv", { keyPrefixes: ["\u{10ffff}", "b/1"] })).toEqual([[1]]);
  });

  // Each statement fails if SQLite evaluates it over the hidden key, and returns no row if it does not.
  test.each([
    ["a term that fails", "SELECT 1 FROM kv WHERE CASE WHEN key = $key THEN abs(-9223372036854775807 - 1) END"],
    ["behind an equality", "SELECT 1 FROM kv WHERE key = $key AND abs(-9223372036854775807 - version)"],
    ["of the value", "SELECT 1 FROM kv WHERE key = $key AND json(value_text || '{')"],
    [
      "a range and an OR",
      "SELECT 1 FROM kv WHERE key >= $key AND key <= $key AND (version = 5 OR json(value_text || '{'))",
    ],
    ["a join", "SELECT 1 FROM kv AS x JOIN kv AS y ON x.key = y.key AND x.key = $key AND json(y.value_text || '{')"],
    ["a subquery", "SELECT (SELECT json(value_text || '{') FROM kv WHERE key = $key)"],
    ["an aggregate", "SELECT sum(json(value_text || '{')) FROM kv WHERE key = $key"],
    [
      "a left join",
      "SELECT 1 FROM (SELECT 1) LEFT JOIN kv ON key = $key AND json(value_text || '{') WHERE key IS NOT NULL",
    ],
    ["a hint", "SELECT 1 FROM kv WHERE likely(key = $key) AND unlikely(json(value_text || '{'))"],
    ["a glob", "SELECT 1 FROM kv WHERE key GLOB $key AND json(value_text || '{')"],
  ])("no error that reveals other keys: %s", async (_name, text) => {
    const found = (await rows(text.replaceAll("$key", "'b/1'"), { keyPrefixes })).flat();
    expect(found.filter((cell) => cell !== null)).toEqual([]);
    const system = "char(0) || 'system'";
    const ofSystem = (await rows(text.replaceAll("$key", system))).flat();
    expect(ofSystem.filter((cell) => cell !== null)).toEqual([]);
    await expect(rows(text.replaceAll("$key", "'b/1'"))).rejects.toThrow();
  });
});

describe("the statement gate refuses", () => {
  test.each([
    // Other statements
    "INSERT INTO entries (key) VALUES ('x')",
    "DELETE FROM kv",
    "UPDATE main.applied SET log_index = 0",
    "WITH t AS (SELECT 1) DELETE FROM entries",
    "WITH t(a) AS (SELECT 1) INSERT INTO entries SELECT a FROM t RETURNING *",
    "CREATE TEMP TABLE t (a)",
    "CREATE TEMP VIEW t AS SELECT * FROM main.sessions",
    "DROP VIEW temp.kv",
    "ATTACH ':memory:' AS other",
    "DETACH main",
    "VACUUM INTO '/tmp/stolen'",
    "BEGIN IMMEDIATE",
    "COMMIT",
    "ROLLBACK",
    "SAVEPOINT s",
    "REINDEX",
    "ANALYZE",
    // Pragmas, some of which take effect when they are compiled
    "PRAGMA query_only = OFF",
    "PRAGMA database_list",
    "EXPLAIN PRAGMA query_only = OFF",
    "EXPLAIN QUERY PLAN PRAGMA query_only = OFF",
    "EXPLAIN QUERY PLAN DELETE FROM entries",
    "EXPLAIN SELECT 1",
    "/* SELECT */ PRAGMA query_only = OFF",
    "--SELECT\nPRAGMA query_only = OFF",
    // Several statements
    "SELECT 1; PRAGMA query_only = OFF",
    "SELECT 1; SELECT 2",
    "SELECT 1; ATTACH ':memory:' AS other",
    "; SELECT 1",
    // Tables of the state by all spellings
    "SELECT * FROM entries",
    "SELECT * FROM main.entries",
    'SELECT * FROM "entries"',
    "SELECT * FROM [entries]",
    "SELECT * FROM `entries`",
    "SELECT * FROM 'entries'",
    "SELECT * FROM ENTRIES",
    'SELECT * FROM main . /* here */ "EnTries"',
    "SELECT entries.key FROM kv",
    "SELECT * FROM sessions",
    "SELECT * FROM membership",
    "SELECT * FROM applied",
    "SELECT * FROM main.leases",
    "SELECT * FROM main.kv",
    "SELECT crc32 FROM leases",
    "SELECT is_owned_by_key FROM leases",
    "SELECT * FROM kv WHERE key IN entries",
    "SELECT * FROM kv WHERE EXISTS (SELECT 1 FROM sessions)",
    "SELECT * FROM kv INDEXED BY entries_by_lease",
    "WITH kv AS (SELECT * FROM main.entries) SELECT * FROM kv",
    "SELECT * FROM kv NATURAL JOIN applied",
    "SELECT (SELECT content FROM sessions)",
    // Names that look like those of tables
    "SELECT * FROM ｅｎｔｒｉｅｓ",
    "SELECT * FROM entr\u0131es",
    "SELECT * FROM \u00a0kv",
    "\ufeff\u2028SELECT 1 FROM entries",
    "SELECT * FROM en/**/tries",
    "SELECT * FROM kv\u200b",
    // The schema
    "SELECT * FROM sqlite_schema",
    "SELECT * FROM sqlite_master",
    "SELECT * FROM main.sqlite_master",
    'SELECT * FROM "main"."sqlite_schema"',
    "SELECT * FROM sqlite_temp_master",
    "SELECT * FROM temp.sqlite_schema",
    "SELECT * FROM sqlite_sequence",
    "SELECT * FROM sqlite_stat1",
    "SELECT 1 FROM kv WHERE EXISTS (SELECT 1 FROM sqlite_schema WHERE sql LIKE '%sessions%')",
    // Table-valued functions
    "SELECT * FROM pragma_database_list",
    "SELECT * FROM pragma_table_info('entries')",
    'SELECT * FROM "pragma_database_list"',
    "SELECT * FROM 'pragma_database_list'",
    "SELECT * FROM [PRAGMA_DATABASE_LIST]",
    "SELECT * FROM json_each('[1]'), pragma_database_list",
    "SELECT * FROM json_each('[1]') AS j, \"Pragma_Table_List\"",
    "SELECT * FROM pragma_query_only",
    "SELECT * FROM dbstat",
    "SELECT * FROM json_each('[1]') JOIN dbstat",
    "SELECT * FROM sqlite_dbpage",
    "SELECT * FROM sqlite_stmt",
    "SELECT * FROM bytecode('SELECT 1')",
    "SELECT * FROM fts3tokenize('simple', 'a')",
    "SELECT * FROM fts5vocab",
    "SELECT * FROM rtree",
    "SELECT * FROM generate_series(1, 10)",
    "SELECT * FROM fsdir('/')",
    "SELECT * FROM csv('/etc/passwd')",
    // Functions that reach outside the database
    "SELECT load_extension('/tmp/evil.so')",
    "SELECT LOAD_EXTENSION ('/tmp/evil.so', 'entry')",
    "SELECT load_extension(key) FROM kv",
    "SELECT fts3_tokenizer('simple')",
    "SELECT fts3_tokenizer('simple', x'00')",
    "SELECT readfile('/etc/passwd')",
    "SELECT writefile('/tmp/written', 'x')",
    "SELECT edit('x')",
    // Missing parameters and syntax errors
    "SELECT ?",
    "SELECT :name",
    "SELECT ?1",
    "SELECT ?100000",
    "SELECT * FROM",
    "nonsense",
    "SELECTED",
    "/* never closed",
    "SELECT /* never closed * / 1; PRAGMA x",
  ])("%s", async (text) => {
    // For SQLite, an unclosed comment ends with the text, so an incomplete SELECT remains.
    expect((await refusal(text)).code).toBe("invalid_request");
  });

  test("and the state is unchanged afterwards", async () => {
    expect(await rows("SELECT count(*) FROM kv")).toEqual([[5]]);
  });
});

describe("a query", () => {
  test.each([
    [
      "rows",
      "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t LIMIT 10001) SELECT n FROM t",
      "batch_too_large",
    ],
    ["bytes", "SELECT zeroblob(4194304)", "batch_too_large"],
    ["a text", "SELECT hex(zeroblob(3000000))", "batch_too_large"],
    [
      "cells",
      "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t LIMIT 9000) SELECT n + 0.5, 0.5, 0.5, 0.5 FROM t",
      "batch_too_large",
    ],
    ["an integer overflow", "SELECT abs(-9223372036854775807 - 1)", "invalid_request"],
    ["malformed JSON", "SELECT json('{')", "invalid_request"],
  ])("is bounded in %s", async (_name, text, code) => {
    expect((await refusal(text)).code).toBe(code);
  });

  test.each(LARGE_QUERIES.slice(0, 2))("is bounded in memory: %s", async (_name, text) => {
    const error = await refusal(text, { deadlineMs: LARGE_QUERY_DEADLINE_MS });
    expect(error).toMatchObject({ code: "resource_exhausted", retryable: false });
  });

  test("is interrupted at its deadline, while the machine applies entries and 64 other queries wait", async () => {
    const joins = Array.from({ length: 40 }, (_, n) => `t${n + 1} AS (SELECT * FROM t${n} AS a, t${n} AS b)`).join(
      ", ",
    );
    const endlessPlan = `EXPLAIN QUERY PLAN WITH t0 AS (SELECT 1), ${joins} SELECT * FROM t40`;
    const endless = [ENDLESS, endlessPlan].map((text) => refusal(text, { deadlineMs: 500 }));
    const waiting = Array.from({ length: 64 }, () => rows("SELECT 1"));
    expect(await refusal("SELECT 1")).toMatchObject({ code: "resource_exhausted", retryable: true });
    expect(await machine.apply([])).toMatchObject({ kind: "applied" });
    // SQLite may refuse the plan before the deadline.
    const codes = (await Promise.all(endless)).map((error) => error.code);
    expect(codes).toEqual(["timeout", expect.stringMatching(/^(timeout|invalid_request)$/)]);
    expect(await Promise.all(waiting)).toEqual(Array.from({ length: 64 }, () => [[1]]));
  });

  test("is interrupted by its caller", async () => {
    const abort = new AbortController();
    const pending = refusal(ENDLESS, { signal: abort.signal });
    await machine.apply([]);
    abort.abort();
    expect(await pending).toMatchObject({ code: "timeout", retryable: false });
  });

  test("waits for no index that the state has not applied", async () => {
    const { index } = machine.appliedState.lastApplied;
    expect(await rows("SELECT 1", { appliedIndexMin: index })).toEqual([[1]]);
    expect(await refusal("SELECT 1", { appliedIndexMin: index + 1 })).toMatchObject({
      code: "unavailable",
      retryable: true,
    });
  });
});

test("after the program has read its own files, a query leaves the memory that the machine has mapped alone", async () => {
  await rows("SELECT 1");
  const path = join(directory, "state/state.sqlite-shm");
  const before = await readFile(path);
  expect(await rows("SELECT value_text FROM kv WHERE key = 'a/1'")).toEqual([["one"]]);
  expect(before.equals(await readFile(path))).toBe(true);
});
