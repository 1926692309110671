import { closeSync, cpSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import BetterSqlite3 from "better-sqlite3";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { applied } from "../../src/testing/applying.ts";
import { boundSet, grantOf } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { bytesOf } from "../../src/testing/log-script.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
const KEY = "key/1500/";
const RANGE = "key >= 'key/1490' AND key < 'key/1510'";
const TTL_MS = 0x12_34_56;
let [root, path] = ["", ""];
let machine: KeyValueStateMachine;

beforeAll(async () => {
  root = await newDirectory();
  path = join(root, "copy", "state.sqlite");
  const log = new LogScript();
  for (let item = 1_000; item < 3_000; item += 1) {
    log.command({ kind: "set", key: `key/${item}/`, value: bytesOf(`value ${item}`) });
  }
  log.write({ ...grantOf(7), ttlMs: TTL_MS });
  log.write(boundSet("leased", 7));
  const intact = await openMachine({ directory: join(root, "intact"), maintenance: "inline" });
  await applied(intact, log.entries);
  await intact.close();
});
beforeEach(async () => {
  rmSync(join(root, "copy"), { recursive: true, force: true });
  cpSync(join(root, "intact"), join(root, "copy"), { recursive: true });
  machine = await openMachine({ directory: join(root, "copy") });
});
afterEach(() => machine.close());
afterAll(() => rmSync(root, { recursive: true }));

async function rowsOf(sql: string, keyPrefixes: readonly string[] = []): Promise<unknown> {
  const result = await machine.sql?.read({ sql, parameters: [], keyPrefixes, appliedIndexMin: 0, deadlineMs: 30_000 });
  return result?.rows;
}

/** Flips a bit of the running machine's file: in one of these bytes, where a table or an index has them. */
function flip(tree: string, bytes: Uint8Array, mask = 0x40, offset = bytes.length - 1): void {
  const intactPath = join(root, "intact", "state.sqlite");
  const database = new BetterSqlite3(intactPath);
  const pages = database.prepare("SELECT pgoffset, pgsize FROM dbstat WHERE name = ? AND pagetype = 'leaf'");
  const places = pages.raw().all(tree) as [number, number][];
  database.close();
  const file = readFileSync(intactPath);
  const found = places.flatMap(([start, length]) => {
    const at = file.subarray(start, start + length).lastIndexOf(bytes);
    return at < 0 ? [] : [start + at + offset];
  });
  expect(found).not.toEqual([]);
  const descriptor = openSync(path, "r+");
  for (const at of found) writeSync(descriptor, Uint8Array.of(file[at] ^ mask), 0, 1, at);
  closeSync(descriptor);
}

const DAMAGES = {
  "a value": () => flip("entries", bytesOf("value 1500")),
  "a key in the table": () => flip("entries", bytesOf(KEY)),
  "a key in the index": () => flip("sqlite_autoindex_entries_1", bytesOf(KEY)),
  // The revision of creation, 501, follows the key.
  "a revision": () => flip("entries", Uint8Array.of(...bytesOf(KEY), 0x01, 0xf5)),
  "a lease": () => flip("leases", Uint8Array.of(0x12, 0x34, 0x56)),
  // The revision, 2,001.
  "the position": () => flip("applied", Uint8Array.of(0x07, 0xd1), 0x20),
  "the schema": () => flip("sqlite_schema", bytesOf("deadline_ms INTEGER) STRICT"), 0x40, 0),
};

test.each<[keyof typeof DAMAGES, string, string[]?]>([
  ["a value", `SELECT value_text FROM kv WHERE key = '${KEY}'`],
  ["a value", `SELECT count(*) FROM kv WHERE ${RANGE} AND value_text LIKE '%0'`],
  ["a value", "SELECT max(value_text) FROM kv", ["key/15", "other/"]],
  ["a value", `SELECT value FROM kv WHERE key = '${KEY}'`, ["key/"]],
  ["a value", "SELECT key AS name, value_text FROM kv WHERE key LIKE '%1500%'"],
  ["a value", "SELECT * FROM kv LIMIT 600", ["key/"]],
  ["a key in the table", "SELECT key FROM kv ORDER BY mod_revision LIMIT 600"],
  ["a key in the index", `SELECT value FROM kv WHERE key = '${KEY}'`],
  ["a key in the index", `SELECT count(*) FROM kv WHERE ${RANGE}`],
  ["a key in the index", "SELECT key FROM kv"],
  ["a revision", `SELECT max(create_revision) FROM kv WHERE ${RANGE}`],
  ["a lease", "SELECT ttl_ms FROM leases"],
  ["the position", "SELECT 1"],
  ["the schema", "SELECT max(mod_revision) FROM kv"],
])("a bit that flips in %s fails the query and marks the state as damaged: %s", async (damage, sql, keyPrefixes) => {
  await machine.checksum();
  await rowsOf(sql, keyPrefixes);
  DAMAGES[damage]();
  expect(machine.damage).toBeUndefined();
  await expect(rowsOf(sql, keyPrefixes)).rejects.toEqual(CORRUPT);
  expect(machine.damage).toEqual(CORRUPT);
});

test("after a start, a query that verifies its own keys does not wait for the rest of the file", async () => {
  DAMAGES["a value"]();
  expect(await rowsOf("SELECT value_text FROM kv WHERE key = 'key/2500/'")).toEqual([["value 2500"]]);
  expect(await rowsOf("SELECT value_text FROM kv WHERE key IN ('absent', 'key/1000/')")).toEqual([["value 1000"]]);
  expect(await rowsOf("SELECT count(*) FROM kv WHERE key >= 'key/2' AND key < 'key/3'")).toEqual([[1_000]]);
  expect(await rowsOf("SELECT max(value_text) FROM kv", ["key/25", "key/26"])).toEqual([["value 2699"]]);
  expect(await rowsOf("EXPLAIN QUERY PLAN SELECT * FROM kv")).toHaveLength(1);
  expect(machine.damage).toBeUndefined();
});

test.each<[string, string[]?]>([
  ["SELECT count(*) FROM kv WHERE key >= 'key/1999' AND key < 'key/3'"],
  ["SELECT count(*) FROM kv WHERE lease_id = 7 AND key >= 'l'"],
  ["SELECT value FROM kv WHERE key = 'key/2500/'", ["key/"]],
  ["SELECT * FROM leases", ["leased"]],
  ["SELECT value FROM kv WHERE key >= 'key/1' AND key >= 'key/2999'"],
])("after a start, any other query waits for the whole file: %s", async (sql, keyPrefixes) => {
  DAMAGES["a value"]();
  await expect(rowsOf(sql, keyPrefixes)).rejects.toEqual(CORRUPT);
});

test.each(["key >= 'key/2500' AND key < 'key/2502'", "key > 'key/2500' AND key <= 'key/2501/'"])(
  "a damaged key below the range does not end the search for %s",
  async (range) => {
    // "key/1500/" becomes "oey/1500/", which is above the range.
    flip("sqlite_autoindex_entries_1", bytesOf(KEY), 0x04, 0);
    for (const column of ["value_text", "key", "count(*)"]) {
      const rows = await rowsOf(`SELECT ${column} FROM kv WHERE ${range}`);
      expect(rows).toEqual(column === "count(*)" ? [[2]] : [expect.anything(), expect.anything()]);
    }
  },
);

test("text that only looks like a key is not taken for damage", async () => {
  for (const sql of [
    "SELECT key FROM kv WHERE key LIKE 'l%' UNION ALL VALUES ('absent')",
    "SELECT 'absent' UNION ALL SELECT key FROM kv WHERE key LIKE 'l%'",
    "SELECT upper(key) AS key FROM kv WHERE key LIKE 'l%'",
    "SELECT key, count(*) FROM kv WHERE version = 0",
  ]) {
    await rowsOf(sql);
  }
  expect(machine.damage).toBeUndefined();
});
