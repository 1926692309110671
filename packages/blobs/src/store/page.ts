import { anExactObject, anInteger, aText, optional } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { CatalogPage } from "../ports/catalog.ts";

/** Asks for a sorted list, or for one page of it. */
export interface PageRequest {
  /** Continues the listing after this hash or name, which is the last one of the previous page. */
  readonly after?: string;
  /** Returns a page of at most this many items, up to `limits.pageItemsMax`. Default: all items. */
  readonly limit?: number;
}

const FIELDS = { after: optional(aText()), limit: optional(anInteger({ min: 1, max: limits.pageItemsMax })) };
export const A_PAGE = anExactObject(FIELDS);
export const A_PREFIX_PAGE = anExactObject({ ...FIELDS, prefix: optional(aText()) });

/** Reads the requested page from a catalog. Without a limit, it reads page after page until the list ends. */
export function readPages<Item>(
  { after, limit }: PageRequest,
  read: (page: CatalogPage) => readonly Item[],
  nameOf: (item: Item) => string,
): readonly Item[] {
  if (limit !== undefined) return read({ after, count: limit });
  const items: Item[] = [];
  for (let start = after; ;) {
    const page = read({ after: start, count: limits.pageItemsMax });
    items.push(...page);
    const last = page[limits.pageItemsMax - 1];
    if (last === undefined) return items;
    start = nameOf(last);
  }
}
