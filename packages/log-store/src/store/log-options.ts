/** Checks of the options that the functions of all backends take. */
import { A_BOOLEAN, A_FUNCTION, A_LOGGER, anExactObject, aText, optional } from "@aspenjs/runtime/internal";
import { aPath } from "@aspenjs/codec/internal";
import { limits } from "../limits.ts";

export const IDENTITY_FIELDS = {
  storeId: aText({ nonEmpty: true, bytesMax: limits.storeIdBytesMax }),
  mustExist: optional(A_BOOLEAN),
};

/** The internal option of every store, and the further fields of the context that a node gives to a store of its user. */
export const CONTEXT_NAMES = ["isCallerTrusted", "dataDirectory", "logger"];

export const DIRECTORY_FIELDS = { ...IDENTITY_FIELDS, directory: aPath(), logger: optional(A_LOGGER) };

export const checkExamineOptions = anExactObject({ directory: aPath(), onProgress: optional(A_FUNCTION) });
