import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";

/** The prefix of all keys of the primitives, unless `coordinate` is given another. */
export const PREFIX_DEFAULT = "coordination/";

/** The longest escaped name. It leaves room in a key for the prefix, and for a suffix such as a stamp and an id. */
const NAME_BYTES_MAX = 700;

const ESCAPES: Readonly<Record<string, string>> = { "%": "%25", "/": "%2F", "\u0000": "%00" };

/**
 * Escapes a name for use as one segment of a key: `a/1` becomes `a%2F1`. The result contains no "/", so the prefix of
 * the lock `a` never matches the keys of the lock `a/1`.
 * @param what names the argument in an error, such as "the name of a lock"
 * @throws AspenError `invalid_request`, `key_too_large`
 */
export function escapeName(what: string, name: string): string {
  if (typeof name !== "string" || name === "") {
    throw new AspenError("invalid_request", `${what} must be a string that is not empty`);
  }
  if (!name.isWellFormed()) throw new AspenError("invalid_request", `${what} must not have an unpaired surrogate`);
  const escaped = name.replaceAll(/[%/\u0000]/g, (character) => ESCAPES[character] ?? character);
  const size = utf8ByteLength(escaped);
  if (size <= NAME_BYTES_MAX) return escaped;
  throw new AspenError("key_too_large", `${what} has ${size} bytes, more than ${NAME_BYTES_MAX}`, {
    details: { size, max: NAME_BYTES_MAX },
  });
}

/** Reverses `escapeName`. */
export function unescapeName(escaped: string): string {
  return escaped.replaceAll(/%(25|2F|00)/g, (escape) => decodeURIComponent(escape));
}
