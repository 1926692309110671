/** Ties the guide's tables about BullMQ to the scenarios, which `side-by-side.long.test.ts` runs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT_DIRECTORY } from "../../../../support/helpers/workspace.ts";
import { ROWS } from "./rows.ts";
import { SCENARIOS } from "./scenarios.ts";

/** Returns the cells of the rows between a heading and the next one, without the table's header. */
function tableOf(heading: string): string[][] {
  const guide = readFileSync(join(ROOT_DIRECTORY, "docs/guides/replace-redis.md"), "utf8");
  const section = guide.split(/^#+ /m).find((text) => text.startsWith(heading)) ?? "";
  const lines = section.split(/\r?\n/).filter((line) => line.startsWith("|"));
  const cellsOf = (line: string) => line.split(/(?<!\\)\|/).slice(1, -1);
  return lines.slice(2).map((line) => cellsOf(line).map((cell) => cell.trim().replaceAll("\\|", "|")));
}

test("the code in the guide's table is the code that the scenarios run", () => {
  const rows = tableOf("From BullMQ").filter((cells) => !/^\*\*[\w ]+\*\*$/.test(cells.join("")));
  const codeIn = (cell: string) => Array.from(cell.matchAll(/`(.+?)`/g), ([, code]) => code);
  expect(rows.map((cells) => cells.map(codeIn))).toEqual(Object.values(ROWS).map((row) => row.map((code) => [code])));
});

test("each row has a scenario in which both behave equally", () => {
  const rows = SCENARIOS.flatMap((scenario) => ("both" in scenario ? [scenario.row] : []));
  expect(new Set(rows)).toEqual(new Set(Object.keys(ROWS)));
});

test("each difference in the guide has a scenario, and the guide has each difference that a scenario shows", () => {
  const differences = SCENARIOS.flatMap((scenario) => ("difference" in scenario ? [scenario] : []));
  const cases = tableOf("What still differs").map(([text]) => text);
  expect(new Set(cases)).toEqual(new Set(differences.map(({ difference }) => difference)));
  for (const { bullmq, aspen } of differences) expect(aspen).not.toEqual(bullmq);
});
