import type { SqlQueryRequest } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";

const label = { consistency: "linearizable", appliedIndex: 1, revision: 7 } as const;
const columns = ["key", ...Array.from({ length: 12 }, (_, at) => `column${at}`)];

async function dashboardWith(rowCount: number): Promise<{ memory: MemoryDashboard; queries: string[] }> {
  const queries: string[] = [];
  const rows = Array.from({ length: rowCount }, (_, row) =>
    columns.map((_name, at) => (at === 0 ? `row ${row}` : row * at)),
  );
  const query = async ({ sql }: SqlQueryRequest) => {
    queries.push(sql);
    if (sql.includes("nowhere")) throw new AspenError("invalid_request", "no such table: nowhere");
    return { ...label, columns, rows };
  };
  const memory = await MemoryDashboard.start({ client: { sql: { query } } });
  await memory.press("4");
  return { memory, queries };
}

test("a result scrolls both ways, and a row leads to its key", async () => {
  const { memory } = await dashboardWith(100);
  await memory.type("SELECT 1;");
  await memory.press("enter");
  expect(memory.text).toContain("100 rows");
  expect(memory.text).not.toContain("column11");
  await memory.press("esc", "end", "pagedown");
  expect(memory.text).toContain("column11");
  await memory.press("home");
  expect(memory.text).toMatch(/^row 17 /m);
  await memory.press("enter");
  expect(memory.text).toContain("all keys");
});

test("queries are remembered and completed, and a refusal is explained", async () => {
  const { memory, queries } = await dashboardWith(1);
  await memory.type("SEL");
  await memory.press("tab");
  await memory.type("1 FROM nowhere");
  await memory.press("enter");
  expect(memory.text).toContain("no such table: nowhere");
  await memory.press("esc");
  await memory.type("VALUES (2)");
  await memory.press("enter", "up", "up", "enter");
  expect(queries).toEqual(["SELECT 1 FROM nowhere", "VALUES (2)", "SELECT 1 FROM nowhere"]);
});

test("in an empty prompt, keys that start no query do what they do elsewhere", async () => {
  const { memory } = await dashboardWith(1);
  await memory.press("3");
  expect(memory.text).toContain("all keys");
});

test("a result is exported to a new file", async () => {
  const { memory } = await dashboardWith(1);
  await memory.type("VALUES (1)");
  await memory.press("enter", "esc", "x", "enter", "y");
  expect([...memory.files]).toEqual([["result.csv", expect.stringMatching(/^key,column0,.*\r\nrow 0,/)]]);
});
