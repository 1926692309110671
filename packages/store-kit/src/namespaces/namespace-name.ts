import { limits } from "@aspenjs/kv";
import { invalid } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { VIEW_SIGNATURES } from "../views/view-signatures.ts";

/** Ends the prefix of every namespace, so that `a` does not include `ab`. Also separates the parts of a path. */
export const NAME_SEPARATOR = "/";

/**
 * The start of all keys of the namespace, such as `vault/a/` for `vault/a`. A client ticket with this key prefix allows
 * reads and writes in the namespace only.
 * @throws AspenError `invalid_request` when the name or a part of it is empty, has U+0000 or an unpaired surrogate, or
 * leaves no room for a key
 */
export function namespacePrefix(name: string): string {
  VIEW_SIGNATURES.namespace.check(name);
  if (name.split(NAME_SEPARATOR).some((part) => part === "")) {
    const problem = `the name of a namespace must not be empty or have an empty part between two "${NAME_SEPARATOR}"`;
    throw invalid(name.endsWith(NAME_SEPARATOR) ? `${problem}; leave out the "/" at its end` : problem);
  }
  if (name.includes("\u0000")) throw invalid("the name of a namespace must not hold U+0000");
  if (!name.isWellFormed()) throw invalid("the name of a namespace must not hold an unpaired surrogate");
  const prefix = `${name}${NAME_SEPARATOR}`;
  assertRoomBehind(prefix);
  return prefix;
}

/** @throws AspenError `invalid_request` */
export function assertRoomBehind(prefix: string): void {
  const size = utf8ByteLength(prefix);
  if (size < limits.keyBytesMax) return;
  throw new AspenError("invalid_request", `a namespace of ${size} bytes leaves no room for a key`, {
    details: { size, max: limits.keyBytesMax - 1 },
  });
}
