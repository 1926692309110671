/** A rate differs from machine to machine. A count of what an operation does shows on any machine that it has become slower. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { costProblems, readCosts, withCosts, type CostRow } from "../src/operation-costs/cost-table.ts";
import { COSTS_PAGE, countCosts, runCounter } from "../src/operation-costs/count-costs.ts";

const recorded = readCosts(readFileSync(COSTS_PAGE, "utf8"));

test("each operation costs what operation-costs.md says", async () => {
  const counted = await countCosts();
  expect(costProblems(counted, recorded)).toEqual([]);
  expect(counted).toHaveLength(recorded.length);
});

test("a planted cost is found", async () => {
  const counted = await runCounter("count-costs.ts", [new URL("programs/planted-costs.ts", import.meta.url).href]);
  const problems = costProblems(counted, recorded).join("\n");
  for (const cost of ["syncs", "thread messages", "promises", "bytes written"]) {
    expect(problems).toMatch(new RegExp(`^put, 1 at a time: ${cost} went .* Remove the new cost`, "m"));
  }
});

test("the table is read as it was written, and names a count that grows, falls or is missing", () => {
  const costs = { entries: 1, syncs: 1, messages: 2, sends: 4, promises: 40, bytes: 20_000 };
  const row: CostRow = { operation: "put", callers: 30, costs };
  const table = readCosts(withCosts("Text\n\n| old |\n| --- |\n\nText\n", [row]));
  expect(table).toEqual([row]);
  const problemsWith = (changed: object) => costProblems([{ ...row, costs: { ...costs, ...changed } }], table);
  expect(problemsWith({ promises: 39, bytes: 20_100 })).toEqual([]);
  expect(problemsWith({ entries: 2 })).toEqual([expect.stringContaining("log entries went from 1 to 2. Remove")]);
  expect(problemsWith({ promises: 30 })).toEqual([expect.stringContaining('"pnpm tool costs" to keep this gain')]);
  expect(costProblems([row], [])).toEqual([expect.stringContaining("the table lacks this row")]);
});
