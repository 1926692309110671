import type { SharedDocument } from "../document/shared-document.ts";

/** For the copies that a browser stores: the name under which all tabs of the origin open the same one. */
export const STORAGE_NAMES = new WeakMap<SharedDocument, string>();
