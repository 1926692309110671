/** A table that is wider than the terminal, and scrolls by columns. */
import { ellipsisOf, shownWidth, spanOf, type Appearance, type Line, type Part } from "./line.ts";
import { tableLines, type TableColumn, type TableView } from "./table.ts";

/** The largest width of a cell. Longer text is cut, and ends with an ellipsis. */
const CELL_WIDTH_MAX = 60;
const COLUMN_WIDTH_MIN = 4;

export interface WideTable {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly Part[])[];
  /** The first column that is shown. */
  readonly firstColumn: number;
}

export function wideTableLines({ headings, rows, firstColumn }: WideTable, view: TableView): readonly Line[] {
  const first = Math.min(firstColumn, Math.max(0, headings.length - 1));
  let room = view.columns;
  const shown: TableColumn[] = [];
  for (let column = first; column < headings.length && room > COLUMN_WIDTH_MIN; column += 1) {
    const heading = headings[column] ?? "";
    const widths = rows.map((cells) =>
      shownWidth(spanOf(cells[column] ?? "").text.slice(0, CELL_WIDTH_MAX), view.appearance),
    );
    room -= Math.min(CELL_WIDTH_MAX, Math.max(shownWidth(heading, view.appearance), ...widths)) + 1;
    shown.push({ heading, widthMin: COLUMN_WIDTH_MIN });
  }
  const cut = rows.map((cells) =>
    cells.slice(first, first + shown.length).map((cell) => cutCell(cell, view.appearance)),
  );
  return tableLines(shown, cut, view);
}

function cutCell(cell: Part, appearance: Appearance): Part {
  const span = spanOf(cell);
  return span.text.length <= CELL_WIDTH_MAX
    ? span
    : { ...span, text: `${span.text.slice(0, CELL_WIDTH_MAX - 1)}${ellipsisOf(appearance)}` };
}
