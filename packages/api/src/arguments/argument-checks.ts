import type { ReadOptions } from "../reads/read.ts";
import { CONDITION, HISTORY, NO_LIFETIME, PAGING, request, SELECTION, type FieldShapes } from "./ignored-fields.ts";
import * as is from "./shapes.ts";
import { signature } from "./signature.ts";
import { callOptions, READ_FIELDS, requestSignature, source, TRANSFER_FIELDS } from "./store-signatures.ts";

/** What other packages describe the arguments of their own calls with. */
export const argumentChecks = {
  is,
  signature,
  request,
  requestSignature,
  callOptions,
  source,
  // Without the name, the declaration would import the type from `client`.
  READ_FIELDS: READ_FIELDS satisfies FieldShapes<ReadOptions>,
  TRANSFER_FIELDS,
  topics: { CONDITION, HISTORY, NO_LIFETIME, PAGING, SELECTION },
};
