import { encodeValueBlob } from "@aspenjs/kv/internal";
import { describe, expect, test } from "vitest";
import { openEmpty } from "../../src/sqlite/database/open-database.ts";
import { createSchema } from "../../src/sqlite/database/state-schema.ts";
import { createViews } from "../../src/sqlite/queries/sql-views.ts";

const VALUES = {
  "invoices/1": Buffer.from('{"cents":100}'),
  "invoices/2": Buffer.from(encodeValueBlob({ hash: "0".repeat(64), byteLength: 2_000_000 })),
  "notes/empty": Buffer.alloc(0),
  "notes/similar": Buffer.from('{"aspenBlob":1,"hash":"none"}'),
};

function rowsOf(sql: string, keyPrefixes: readonly string[], order: "by key" | "any"): unknown[] {
  const database = openEmpty();
  try {
    createSchema(database);
    const insert = database.prepare("INSERT INTO entries VALUES (?, 1, 1, 1, NULL, 0, ?, NULL, NULL)");
    for (const entry of Object.entries(VALUES)) insert.run(...entry);
    createViews(database, {
      keyPrefixes,
      order,
      expiredByMs: 0,
      expiredFilter: "by row",
      nowMs: 0,
      searchesLeaseIds: false,
    });
    return database.prepare(sql).pluck().all();
  } finally {
    database.close();
  }
}

describe.each([
  ["all keys, in key order", [], "by key"],
  ["all keys, in any order", [], "any"],
  ["two prefixes, in key order", ["invoices/", "notes/"], "by key"],
  ["two prefixes, in any order", ["invoices/", "notes/"], "any"],
] as const)("with a ticket for %s", (_, keyPrefixes, order) => {
  test.each([
    "SELECT sum(value_text ->> 'cents') FROM kv WHERE key LIKE 'invoices/%'",
    "SELECT sum(length(value)) FROM kv",
    "SELECT key FROM kv WHERE value_text LIKE '%cents%'",
    "SELECT * FROM kv",
  ])("a query fails if it needs a large value: %s", (sql) => {
    const refusal = { code: "value_too_large", message: expect.stringContaining('"invoices/2"') };
    expect(() => rowsOf(sql, keyPrefixes, order)).toThrow(expect.objectContaining(refusal));
  });

  test.each([
    ["SELECT count(*) FROM kv", [4]],
    ["SELECT value_text ->> 'cents' FROM kv WHERE key = 'invoices/1'", [100]],
    ["SELECT length(value) FROM kv WHERE key LIKE 'notes/%' ORDER BY key", [0, 29]],
    ["SELECT key FROM kv WHERE large_value IS NULL AND value_text LIKE '%cents%'", ["invoices/1"]],
    ["SELECT large_value ->> 'size' FROM kv WHERE large_value IS NOT NULL", [2_000_000]],
    ["SELECT part.key FROM kv, json_each(kv.value_text) AS part WHERE kv.key = 'invoices/1'", ["cents"]],
  ])("a query succeeds if it needs no large value: %s", (sql, rows) => {
    expect(rowsOf(sql, keyPrefixes, order)).toEqual(rows);
  });
});

test("a large value outside the ticket's prefixes fails no query", () => {
  expect(rowsOf("SELECT count(value) FROM kv WHERE length(value) >= 0", ["notes/"], "any")).toEqual([2]);
});
