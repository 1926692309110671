import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";

export const DOCUMENT_NAME_BYTES_MAX = 128;
const UNUSABLE = /[\p{Cc}\u2028\u2029/]/u;
/** When a ticket's key prefixes are checked, the key K of the document NAME counts as the key `documents/NAME/K`. */
const SCOPE_PREFIX = "documents/";

/** Returns why a document cannot have this name, or `undefined` if the name is valid. */
export function documentNameProblem(name: string): string | undefined {
  if (name === "") return "a document needs a name";
  if (!name.isWellFormed()) return "the name of a document must not hold an unpaired surrogate";
  if (UNUSABLE.test(name)) return "the name of a document has no slash, line break or control character";
  if (name.trim() !== name) return "the name of a document does not begin or end with a space";
  if (utf8ByteLength(name) <= DOCUMENT_NAME_BYTES_MAX) return undefined;
  return `the name of a document has at most ${DOCUMENT_NAME_BYTES_MAX} bytes`;
}

/** @throws AspenError `invalid_request` */
export function assertDocumentName(name: string): void {
  const problem = documentNameProblem(name);
  if (problem !== undefined) throw new AspenError("invalid_request", problem);
}

/** The key that stands for a key of a document where key prefixes of tickets are checked. */
export function documentScopeKey(name: string, key = ""): string {
  return `${SCOPE_PREFIX}${name}/${key}`;
}
