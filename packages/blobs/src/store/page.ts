import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import type { CatalogPage } from "../ports/catalog.ts";

/** Asks for one page of a sorted list. */
export interface PageRequest {
  /** Continues the listing after this hash or name, which is the last one of the previous page. */
  readonly after?: string;
  /** The maximum number of items in the page. The default and the upper bound is `limits.pageItemsMax`. */
  readonly limit?: number;
}

/** @throws AspenError `invalid_request` */
export function assertPage({ after, limit = limits.pageItemsMax }: PageRequest): CatalogPage {
  if (!Number.isInteger(limit) || limit < 1 || limit > limits.pageItemsMax) {
    throw new AspenError("invalid_request", `a page has 1 to ${limits.pageItemsMax} items, not ${limit}`);
  }
  return { after, count: limit };
}
