/** What the thread that changes a shared cache and the thread that reads it agree on, besides the layout of records. */
import type { HashSecret } from "./key-hash.ts";

/** The header comes first. A later part never replaces an earlier one. */
export type CachePart =
  | {
      readonly kind: "header";
      readonly memory: SharedArrayBuffer;
      readonly pieceBytes: number;
      readonly secret: HashSecret;
    }
  | { readonly kind: "piece"; readonly memory: SharedArrayBuffer; readonly index: number }
  /** A table of the hash index. There is one for each size. */
  | { readonly kind: "table"; readonly memory: SharedArrayBuffer };

export const HEADER_BYTES = 40;

/** In words of four bytes. The sequence is odd while the cache must not be read. */
export const SEQUENCE = 0;
export const TABLE_WORDS = 1;
export const IS_GROWING = 2;
export const IS_WHOLE = 3;
/** Positions in the header, counted in numbers of eight bytes. */
export const REVISION = 2;
export const APPLIED_INDEX = 3;
/** An integer that the reader raises. */
export const READ_COUNT = 4;
