import { renderTable } from "../harness/table.ts";

type Table = readonly (readonly string[])[];

const TABLE = /(?:^\|.*\|$\n?)+/gm;
const NUMBER = /\d+(?:,\d{3})*(?:\.\d+)?/g;

/**
 * Merges the Markdown that several runs of one command have printed. A number that differs between the runs becomes its
 * median and range. Lines outside tables, which may report failures, follow with the number of their run.
 */
export function mergeTables(outputs: readonly string[]): string {
  const runs = outputs.map(tablesOf);
  const shapes = runs.map((tables) => JSON.stringify(tables.map((rows) => rows.map((row) => [row[0], row.length]))));
  if (new Set(shapes).size > 1) throw new Error("the runs cannot be merged, because their tables have different rows");
  const tables = (runs[0] ?? []).map((rows, table) => {
    const [head = [], ...body] = rows.map((cells, row) =>
      cells.map((_, column) => mergeCells(runs.map((run) => run[table]?.[row]?.[column] ?? ""))),
    );
    return renderTable(head, body);
  });
  const notes = outputs.flatMap((output, run) =>
    (output.replaceAll(TABLE, "").match(/\S.*/g) ?? []).map((line) => `- run ${run + 1}: ${line.replace(/^- /, "")}`),
  );
  return [...tables, notes.join("\n")].join("\n\n").trim();
}

/** Returns the cells of each table, without the rule below its head. */
function tablesOf(output: string): Table[] {
  const cellsOf = (line: string): string[] =>
    line
      .slice("| ".length, -" |".length)
      .split(" | ")
      .map((cell) => cell.trimEnd());
  return (output.match(TABLE) ?? []).map((table) => table.trim().split("\n").toSpliced(1, 1).map(cellsOf));
}

function mergeCells(cells: readonly string[]): string {
  if (new Set(cells.map((cell) => cell.replaceAll(NUMBER, "0"))).size > 1) return cells.join("; ");
  const numbers = cells.map((cell) => cell.match(NUMBER));
  return (cells[0] ?? "").replaceAll(NUMBER, () => medianAndRange(numbers.map((left) => left?.shift() ?? "")));
}

/** For an even number of runs, the median is the higher of the two figures in the middle. */
function medianAndRange(numbers: readonly string[]): string {
  const sorted = numbers.toSorted(
    (left, right) => Number(left.replaceAll(",", "")) - Number(right.replaceAll(",", "")),
  );
  const median = sorted[Math.floor(sorted.length / 2)] ?? "";
  return sorted[0] === sorted.at(-1) ? median : `${median} (${sorted[0]}–${sorted.at(-1)})`;
}
