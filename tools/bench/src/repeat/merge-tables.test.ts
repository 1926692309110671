import { expect, test } from "vitest";
import { renderTable } from "../harness/table.ts";
import { mergeTables } from "./merge-tables.ts";

function tableOf(cell: string, title = "64 callers"): string {
  return renderTable(["load", "0.8.0"], [[title, cell]]);
}

test.each([
  [["1,200", "950", "10,000"], "1,200 (950–10,000)"],
  [["9.50 ms / 3", "12 ms / 3", "0.75 ms / 3"], "9.50 (0.75–12) ms / 3"],
  [["5", "–", "7"], "5; –; 7"],
  [["", "", ""], ""],
])("merges the cells %j", (cells, merged) => {
  expect(mergeTables(cells.map((cell) => tableOf(cell)))).toBe(tableOf(merged));
});

test("keeps tables apart, and keeps a failure that only one run reports", () => {
  const outputs = [`${tableOf("1")}\n\n${tableOf("5")}\n`, `${tableOf("2")}\n\n- 3 failures\n\n${tableOf("5")}\n`];
  expect(mergeTables(outputs)).toBe(`${tableOf("2 (1–2)")}\n\n${tableOf("5")}\n\n- run 2: 3 failures`);
});

test("refuses runs with different rows", () => {
  expect(() => mergeTables([tableOf("1"), tableOf("1", "1 caller")])).toThrow("different rows");
});
