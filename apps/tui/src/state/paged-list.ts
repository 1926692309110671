import type { ListPosition } from "./list-position.ts";

/**
 * A list that is read page by page, of any length. Only the pages around the last one that was read are kept; of the
 * others, it remembers where they start.
 *
 * UL1  All pages but the last have the same number of rows, so the position of a row tells its page.
 * UL2  When a page is read again and ends elsewhere, everything after it is forgotten.
 */
export interface PagedList<Row> {
  readonly pageRows: number;
  /** The start key of each page that has been reached so far. An empty string is the start of the whole list. */
  readonly starts: readonly string[];
  readonly pages: ReadonlyMap<number, readonly Row[]>;
  /** How many rows are known to exist so far. */
  readonly count: number;
  /** Whether the last page has been reached, so that `count` is the full length. */
  readonly isComplete: boolean;
}

export interface ListPage<Row> {
  readonly rows: readonly Row[];
  /** Where the next page starts; `undefined` for the last one. */
  readonly next: string | undefined;
}

/** How many pages stay in memory on each side of the page that was read last. */
const NEIGHBOURS_KEPT = 2;

export function emptyList<Row>(pageRows: number, start = ""): PagedList<Row> {
  return { pageRows, starts: [start], pages: new Map(), count: 0, isComplete: false };
}

export function rowAt<Row>({ pages, pageRows }: PagedList<Row>, position: number): Row | undefined {
  return pages.get(Math.floor(position / pageRows))?.[position % pageRows];
}

export function withPage<Row>(list: PagedList<Row>, page: number, { rows, next }: ListPage<Row>): PagedList<Row> {
  const { starts, pageRows } = list;
  const isSameEnd = starts[page + 1] === next;
  const known = isSameEnd ? starts : [...starts.slice(0, page + 1), ...(next === undefined ? [] : [next])];
  const kept = [...list.pages].filter(
    ([other]) => other !== page && Math.abs(other - page) <= NEIGHBOURS_KEPT && (isSameEnd || other < page),
  );
  const end = page * pageRows + rows.length;
  return {
    pageRows,
    starts: known,
    pages: new Map([...kept, [page, rows]]),
    count: isSameEnd && next !== undefined ? Math.max(list.count, end) : end,
    isComplete: next === undefined || (isSameEnd && list.isComplete),
  };
}

/** Returns the first page that is needed to show `rows` rows from `top` on and is not loaded, if there is one. */
export function missingPage<Row>(list: PagedList<Row>, top: number, rows: number): number | undefined {
  const first = Math.floor(top / list.pageRows);
  // The range includes one row below the screen, so that the user can always move down to a loaded row.
  const last = Math.floor((top + rows) / list.pageRows);
  for (let page = first; page <= last && page < list.starts.length; page += 1) if (!list.pages.has(page)) return page;
  return undefined;
}

/** A paged list together with its selection and scroll position. */
interface ShownList<Row> {
  readonly list: PagedList<Row>;
  readonly position: ListPosition;
}

export function selectedIn<Row>({ list, position }: ShownList<Row>): Row | undefined {
  return rowAt(list, position.selected);
}

export function selectedPage({ list, position }: ShownList<unknown>): number {
  return Math.floor(position.selected / list.pageRows);
}

/** Returns the visible rows, with `undefined` for each row whose page is not loaded yet. */
export function shownRows<Row>({ list, position }: ShownList<Row>, rows: number): readonly (Row | undefined)[] {
  return Array.from({ length: Math.min(list.count - position.top, rows) }, (_, at) => rowAt(list, position.top + at));
}
