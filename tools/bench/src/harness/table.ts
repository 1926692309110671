/** A cell of a table. A number is rounded to an integer for display. */
export type Cell = string | number | undefined;

export const MISSING = "–";

export function formatCell(cell: Cell): string {
  return typeof cell === "number" ? Math.round(cell).toLocaleString("en-US") : (cell ?? MISSING);
}

/** Formats a figure, with two decimals if it is below 10. */
export function formatFigure(figure: number | undefined): string {
  return figure !== undefined && figure < 10 ? figure.toFixed(2) : formatCell(figure);
}

export function formatRatio(ours: number | undefined, theirs: number | undefined): string {
  return ours === undefined || theirs === undefined ? MISSING : (ours / theirs).toFixed(2);
}

/** Returns a Markdown table, laid out as the formatter would, or an empty string if there are no rows. */
export function renderTable(head: readonly string[], rows: readonly (readonly Cell[])[]): string {
  if (rows.length === 0) return "";
  const body = rows.map((row) => row.map(formatCell));
  const widths = head.map((title, column) => Math.max(title.length, ...body.map((row) => row[column]?.length ?? 0)));
  return [head, widths.map((width) => "-".repeat(width)), ...body]
    .map((row) => `| ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(" | ")} |`)
    .join("\n");
}

export function printTable(head: readonly string[], rows: readonly (readonly Cell[])[]): void {
  console.log(`${renderTable(head, rows)}\n`);
}
