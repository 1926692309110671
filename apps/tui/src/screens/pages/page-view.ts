/** The state of a page that is open (its content, selection and filter), and the functions that draw it. */
import { formatCount } from "@aspenjs/operator/internal";
import { limits } from "../../limits.ts";
import { LIST_START, selectRow, type ListExtent, type ListPosition } from "../../state/list-position.ts";
import { EMPTY_FIELD, fieldLine, type TextField } from "../../state/text-field.ts";
import { toned, wrapText, type Line } from "../../view/line.ts";
import { shortAge } from "../../view/short-text.ts";
import { tableLines } from "../../view/table.ts";
import { bytesLines } from "../../view/value-lines.ts";
import type { ScreenContext } from "../screen.ts";
import { unreadReason } from "../unread.ts";
import { matches, NEXT_PAGE_ID, type Content, type Page, type Row, type TableContent } from "./page.ts";

export interface OpenPage {
  readonly page: Page;
  readonly content: Content | undefined;
  /** Why the last reading failed. */
  readonly problem: string | undefined;
  readonly readAtMs: number;
  readonly refreshAtMs: number;
  readonly isReading: boolean;
  /** How many rows the running read has searched for the filter. */
  readonly searched: number;
  readonly position: ListPosition;
  readonly filter: TextField;
  readonly isTyping: boolean;
}

/** The rows above the content of a page: its title, and the headings of its table. */
const FRAME_ROWS = 2;
/** On a small terminal, the lines above a table are cut so that at least this many table rows stay visible. */
const TABLE_ROWS_MIN = 3;
const TITLE_UNITS_MAX = 40;

export function openPage(page: Page, filter = EMPTY_FIELD): OpenPage {
  const unread = { content: undefined, problem: undefined, readAtMs: 0, refreshAtMs: 0, isReading: false, searched: 0 };
  return { page, ...unread, position: LIST_START, filter, isTyping: false };
}

export function matchingRows({ content, filter }: OpenPage, all = content?.kind === "table" ? content.rows : []) {
  return filter.text === "" ? all : all.filter((row) => matches(row, filter.text));
}

/** Whether the rows were read for another filter, and may lack some that match the current one. */
export function needsSearch({ content, filter }: OpenPage): boolean {
  const search = content?.kind === "table" ? content.search : undefined;
  if (search === undefined || search.filter === filter.text) return false;
  return !(search.isComplete && filter.text.startsWith(search.filter));
}

export function selectedRowOf(open: OpenPage): Row | undefined {
  return matchingRows(open)[open.position.selected];
}

/**
 * Returns how many positions the page has, and how many rows fit the screen. On a page that shows a value instead of a
 * table, a position is the first visible line.
 */
export function extentOf(open: OpenPage, context: ScreenContext): ListExtent {
  const rows = Math.max(1, context.rows - FRAME_ROWS - headOf(open, context).length);
  if (open.content?.kind !== "value") return { count: matchingRows(open).length, rows };
  return { count: Math.max(1, linesOfValue(open.content.value, context).length - rows), rows };
}

/** Finds the selected row in a new list of rows by its id. If the row is gone, the selection keeps its row number. */
export function positionAmong(open: OpenPage, rows: readonly Row[], context: ScreenContext): ListPosition {
  const id = selectedRowOf(open)?.id;
  const found = rows.findIndex((row) => row.id === id);
  const extent = { count: rows.length, rows: extentOf(open, context).rows };
  return selectRow(open.position, found < 0 ? open.position.selected : found, extent);
}

export function shownRowsOf(open: OpenPage, context: ScreenContext, all?: readonly Row[]): readonly Row[] {
  const rows = matchingRows(open, all);
  const { top } = positionAmong(open, rows, context);
  return rows.slice(top, top + extentOf(open, context).rows);
}

export function pageLines(open: OpenPage, context: ScreenContext): readonly Line[] {
  const { content, position } = open;
  const above = [titleLine(open, context), ...headOf(open, context)];
  if (content === undefined) return above;
  if (content.kind === "value") {
    const lines = linesOfValue(content.value, context).slice(position.selected, position.selected + context.rows);
    return [...above, ...lines.map((line) => [line])];
  }
  const shown = shownRowsOf(open, context);
  if (shown.length === 0) return [...above, [toned("faint", emptyText(open, content))]];
  const { columns, appearance } = context;
  const chosen = selectedRowOf(open);
  const selected = shown.findIndex((row) => row === chosen);
  const cells = shown.map((row) => row.cells ?? [row.text]);
  return [...above, ...tableLines(content.columns, cells, { columns, appearance, selected })];
}

function emptyText(open: OpenPage, { rows, search, empty }: TableContent): string {
  if (needsSearch(open)) return "";
  const count = search?.searched ?? rows.length;
  return count === 0 ? empty : `nothing matches among ${formatCount(count)}; Esc shows all`;
}

/** Says how much of the list the filter has searched, unless that is all of it. */
function searchText(open: OpenPage): string {
  const { content, filter, problem, searched } = open;
  if (needsSearch(open)) {
    if (problem !== undefined) return filter.text === "" ? "  not read" : "  not all were searched";
    return filter.text === "" ? "  reading" : `  searching, ${formatCount(searched)} so far`;
  }
  const search = content?.kind === "table" && filter.text !== "" ? content.search : undefined;
  return search === undefined || search.isComplete
    ? ""
    : `  only the first ${formatCount(search.searched)} were searched`;
}

function linesOfValue(value: Uint8Array, { columns, appearance }: ScreenContext): readonly string[] {
  return bytesLines(value, { form: "auto", columns, appearance });
}

function headOf({ content, problem: failure }: OpenPage, context: ScreenContext): readonly Line[] {
  const { columns, rows } = context;
  const problem = (content === undefined ? unreadReason({ ...context, problem: failure }) : undefined) ?? failure;
  const problems = problem === undefined ? [] : wrapText(problem, columns).map((line) => [toned("bad", line)]);
  return [...problems, ...(content?.head ?? [])].slice(0, Math.max(1, rows - FRAME_ROWS - TABLE_ROWS_MIN));
}

function titleLine(open: OpenPage, context: ScreenContext): Line {
  const { nowMs, columns, appearance } = context;
  const { page, content, problem, filter, isTyping, readAtMs } = open;
  const isLong = page.title.length > TITLE_UNITS_MAX && content?.kind === "table";
  const cut = page.title.slice(0, TITLE_UNITS_MAX).toWellFormed() + (appearance.isAscii ? "~" : "…");
  const title = toned("strong", isLong ? cut : page.title);
  if (content === undefined) {
    return [title, toned("faint", unreadReason({ ...context, problem }) === undefined ? "  reading" : "")];
  }
  const isOld = page.isFixed !== true && nowMs - readAtMs > limits.freshMs;
  const typed = isTyping ? fieldLine(filter, Math.floor(columns / 3)) : [filter.text];
  return [
    title,
    toned(
      "faint",
      content.kind === "table" ? ` [${matchingRows(open).filter(({ id }) => id !== NEXT_PAGE_ID).length}]` : "",
    ),
    ...(isTyping || filter.text !== "" ? [toned("accent", "  /"), ...typed] : []),
    toned("warning", searchText(open)),
    toned("warning", isOld ? `  read ${shortAge(nowMs - readAtMs)} ago` : ""),
  ];
}
