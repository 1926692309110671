import { cutToWidth, padToWidth, textWidth } from "@aspenjs/operator/internal";
import { PLAIN_STYLE, type Style } from "./report.ts";

export interface Column {
  readonly heading: string;
  readonly align?: "left" | "right";
}

export interface TableOptions {
  readonly style?: Style;
  /** The width of the terminal. Cells of the last column are cut to fit it. */
  readonly widthMax?: number | undefined;
}

const GAP = "  ";
const LAST_COLUMN_WIDTH_MIN = 8;

/** Aligns columns by their width on a terminal. The text does not end with a line feed. */
export function formatTable(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
  options: TableOptions = {},
): string {
  const { style = PLAIN_STYLE, widthMax } = options;
  const lastColumn = columns.length - 1;
  const widths = columns.map(({ heading }, position) =>
    rows.reduce((width, row) => Math.max(width, textWidth(row[position] ?? "")), textWidth(heading)),
  );
  const before = widths.slice(0, lastColumn).reduce((sum, width) => sum + width + GAP.length, 0);
  const lastWidthMax = widthMax === undefined ? undefined : Math.max(LAST_COLUMN_WIDTH_MIN, widthMax - before);
  const line = (cells: readonly string[]): string =>
    columns
      .map(({ align }, position) => {
        const cell = cells[position] ?? "";
        if (position === lastColumn && align !== "right") return cutToWidth(cell, lastWidthMax);
        return padToWidth(cell, widths[position] ?? 0, align);
      })
      .join(GAP)
      .trimEnd();
  const headings = style.heading(line(columns.map(({ heading }) => heading)));
  return [headings, ...rows.map(line)].join("\n");
}

type Cell<Item> = (item: Item) => string | number;

/** A column that is aligned to the right, as numbers are. */
export function right<Item>(cell: Cell<Item>): { readonly right: Cell<Item> } {
  return { right: cell };
}

/**
 * A table with a row for each item. The names of the columns are their headings. A terminal shows the column `HOST` where
 * it is listed, next to the id of a node. In a pipe or a file it comes last, because scripts count the other columns.
 */
export function itemTable<Item>(
  items: readonly Item[],
  options: TableOptions,
  columns: Readonly<Record<string, Cell<Item> | { readonly right: Cell<Item> }>>,
): string {
  const list = Object.entries(columns).map(([heading, column]) =>
    "right" in column ? ({ heading, align: "right", cell: column.right } as const) : { heading, cell: column },
  );
  if (options.widthMax === undefined) list.sort((a, b) => Number(a.heading === "HOST") - Number(b.heading === "HOST"));
  const rows = items.map((item) => list.map(({ cell }) => String(cell(item))));
  return formatTable(list, rows, options);
}

/** Formats names and values in two aligned columns, with one pair on each line. */
export function formatFields(fields: readonly (readonly [string, string])[], style: Style = PLAIN_STYLE): string {
  const width = Math.max(...fields.map(([name]) => textWidth(name)));
  return fields.map(([name, value]) => `${style.faint(padToWidth(name, width))}${GAP}${value}`).join("\n");
}
