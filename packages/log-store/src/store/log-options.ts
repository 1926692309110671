/** Checks of the options that the functions of all backends take. */
import { A_BOOLEAN, A_FUNCTION, A_LOGGER, anObject, aText, optional } from "@aspenjs/runtime/internal";
import { aPath } from "@aspenjs/codec/internal";
import { limits } from "../limits.ts";

export const IDENTITY_FIELDS = {
  storeId: aText({ nonEmpty: true, bytesMax: limits.storeIdBytesMax }),
  mustExist: optional(A_BOOLEAN),
};

export const DIRECTORY_FIELDS = { ...IDENTITY_FIELDS, directory: aPath(), logger: optional(A_LOGGER) };

export const checkExamineOptions = anObject({ directory: aPath(), onProgress: optional(A_FUNCTION) });
