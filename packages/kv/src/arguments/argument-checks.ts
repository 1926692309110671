import type { ReadOptions } from "../reads/read.ts";
import { request, type FieldShapes } from "./request-shape.ts";
import * as is from "./shapes.ts";
import { signature } from "./signature.ts";
import { callOptions, READ_FIELDS, requestSignature, source, TRANSFER_FIELDS } from "./store-methods.ts";

/** The building blocks with which other packages check the argument types of their own methods at run time. */
export const argumentChecks = {
  is,
  signature,
  request,
  requestSignature,
  callOptions,
  source,
  // `satisfies` names the type, because the generated declaration file would otherwise import it from `client`.
  READ_FIELDS: READ_FIELDS satisfies FieldShapes<ReadOptions>,
  TRANSFER_FIELDS,
};
