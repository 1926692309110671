import type { SharedDocument } from "../document/shared-document.ts";

/** Maps each replica that a browser stores to its database name, which is the same in all tabs of the origin. */
export const STORAGE_NAMES = new WeakMap<SharedDocument, string>();
