/** Reads a list that is too long for one request: one page of it, or with a filter, the matches of the whole list. */
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../../limits.ts";
import { toned } from "../../view/line.ts";
import { matches, NEXT_PAGE_ID, type Page, type PageRequest, type Row, type TableContent } from "./page.ts";

export interface PagedRows {
  /** Where the page starts, or `undefined` for the first page. A filter always searches from the start. */
  readonly after: string | undefined;
  readonly read: (
    after: string | undefined,
  ) => Promise<{ readonly rows: readonly Row[]; readonly next: string | undefined }>;
  readonly pageAfter: (after: string) => Page;
}

export async function readPagedRows(
  { filter, report, host, signal }: PageRequest,
  { after, read, pageAfter }: PagedRows,
): Promise<Pick<TableContent, "rows" | "search">> {
  if (filter === "") {
    const { rows, next } = await read(after);
    const search = { filter, searched: rows.length, isComplete: after === undefined && next === undefined };
    if (next === undefined) return { rows, search };
    const cells = [toned("accent", "Enter: the next page")];
    return { rows: [...rows, { id: NEXT_PAGE_ID, text: "", cells, open: () => pageAfter(next) }], search };
  }
  // A short pause lets fast typing start only one search.
  await sleep(host.clock, limits.searchDelayMs, signal);
  const found: Row[] = [];
  let searched = 0;
  let start: string | undefined;
  while (!signal.aborted && found.length < limits.filterRowsMax) {
    const { rows, next } = await read(start);
    found.push(...rows.filter((row) => matches(row, filter)));
    searched += rows.length;
    if (next === undefined) return { rows: found, search: { filter, searched, isComplete: true } };
    report(searched);
    start = next;
  }
  return { rows: found, search: { filter, searched, isComplete: false } };
}
