/**
 * The first releases treated `null` as an omitted option, as in `get(request, null)` or `{ signal: null }`. The methods
 * that they had still do. Newer methods use `options` and `CALL_FIELDS`, which reject `null`.
 */
import * as is from "../arguments/shapes.ts";
import { CALL_FIELDS, options } from "../arguments/signature.ts";

export const NULLABLE_CALL_FIELDS = {
  deadlineMs: is.nullable(CALL_FIELDS.deadlineMs),
  signal: is.nullable(CALL_FIELDS.signal),
};

export function nullableOptions(shape: is.Shape): is.Shape {
  return is.nullable(options(shape));
}
