/** Checks the arguments of the public implementations of `SortedStore`. */
import { A_BOOLEAN, anExactObject, matching, optional, someBytes } from "@aspenjs/runtime/internal";

export const SOME_BYTES = someBytes();

export const A_ROW_RANGE = anExactObject({
  from: SOME_BYTES,
  before: SOME_BYTES,
  limit: matching(
    "an integer of at least 0",
    (limit) => limit === Infinity || (Number.isInteger(limit) && Number(limit) >= 0),
  ),
  isDescending: optional(A_BOOLEAN),
});
