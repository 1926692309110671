/** Tables that fit the terminal: columns that matter less are dropped first, then others are cut. */
import { textWidth } from "@aspenjs/operator/internal";
import { fitLine, selectedLine, shownWidth, spanOf, toned, type Appearance, type Line, type Part } from "./line.ts";

export interface TableColumn {
  readonly heading: string;
  readonly align?: "left" | "right";
  /** Columns with a number are dropped when there is no room, the highest number first. */
  readonly dropOrder?: number;
  /** The column may be cut down to this width. */
  readonly widthMin?: number;
}

export interface TableView {
  readonly columns: number;
  readonly appearance: Appearance;
  readonly selected?: number | undefined;
}

const GAP = 1;
/** A cell is cut to this many UTF-16 units before its width is measured, so that huge cells cost no time. */
const CELL_UNITS_MAX = 512;

interface PlacedColumn extends TableColumn {
  readonly position: number;
  readonly width: number;
}

/** The heading and a line for each row. */
export function tableLines(
  columns: readonly TableColumn[],
  rows: readonly (readonly Part[])[],
  view: TableView,
): readonly Line[] {
  const { appearance, selected } = view;
  const placed = placeColumns(columns, rows, view);
  const lineOf = (cells: readonly Part[]): Line =>
    placed.flatMap((column, at) => [
      ...cellParts(cells[column.position] ?? "", column, appearance),
      ...(at < placed.length - 1 ? [" ".repeat(GAP)] : []),
    ]);
  const heading = lineOf(columns.map((column) => toned("strong", column.heading)));
  return [heading, ...rows.map((cells, row) => (row === selected ? selectedLine(lineOf(cells)) : lineOf(cells)))];
}

function cellParts(cell: Part, { align, width }: PlacedColumn, appearance: Appearance): Line {
  const [text = "", ...spaces] = fitLine([cell], width, appearance);
  return align === "right" ? [...spaces, text] : [text, ...spaces];
}

function placeColumns(
  columns: readonly TableColumn[],
  rows: readonly (readonly Part[])[],
  { columns: room, appearance }: TableView,
): readonly PlacedColumn[] {
  const natural = columns.map((column, position) => {
    const widthOfCell = (cells: readonly Part[]): number =>
      shownWidth(spanOf(cells[position] ?? "").text.slice(0, CELL_UNITS_MAX), appearance);
    const width = rows.reduce((widest, cells) => Math.max(widest, widthOfCell(cells)), textWidth(column.heading));
    return { ...column, position, width };
  });
  const kept = withoutSurplus(natural, room);
  let surplus = totalWidth(kept) - room;
  // If the table is still too wide, columns are narrowed from right to left, each down to its `widthMin` at most.
  const cut = kept.toReversed().map((column) => {
    const spare = Math.max(0, column.width - (column.widthMin ?? column.width));
    const taken = Math.min(Math.max(0, surplus), spare);
    surplus -= taken;
    return { ...column, width: column.width - taken };
  });
  return cut.toReversed();
}

function withoutSurplus(columns: readonly PlacedColumn[], room: number): readonly PlacedColumn[] {
  const smallest = columns.map((column) => ({ ...column, width: Math.min(column.width, column.widthMin ?? Infinity) }));
  const last = Math.max(...columns.map(({ dropOrder = -1 }) => dropOrder));
  if (totalWidth(smallest) <= room || last < 0) return columns;
  return withoutSurplus(
    columns.filter(({ dropOrder = -1 }) => dropOrder !== last),
    room,
  );
}

function totalWidth(columns: readonly PlacedColumn[]): number {
  return columns.reduce((sum, { width }) => sum + width, GAP * (columns.length - 1));
}
