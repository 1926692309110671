import { anInteger, anObject, aText, optional } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { CatalogPage } from "../ports/catalog.ts";

/** Asks for one page of a sorted list. */
export interface PageRequest {
  /** Continues the listing after this hash or name, which is the last one of the previous page. */
  readonly after?: string;
  /** The maximum number of items in the page. The default and the upper bound is `limits.pageItemsMax`. */
  readonly limit?: number;
}

const PAGE = anObject({ after: optional(aText()), limit: optional(anInteger({ min: 1, max: limits.pageItemsMax })) });

/** @throws AspenError `invalid_request` */
export function assertPage(page: PageRequest): CatalogPage {
  PAGE(page, "page");
  return { after: page.after, count: page.limit ?? limits.pageItemsMax };
}
