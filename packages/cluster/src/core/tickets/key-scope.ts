import type { KeyRange } from "@aspenjs/kv";
import { prefixEnd } from "@aspenjs/kv/internal";
import type { KeyScope } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

/**
 * Checks that a ticket covers the keys of a request.
 * @param keyPrefixes those of the ticket; an empty list means all keys
 * @throws AspenError `forbidden`
 */
export function assertInScope(keyPrefixes: readonly string[], scope: KeyScope, reason?: string): void {
  if (keyPrefixes.length === 0 || scope === "noKeys" || scope === "filteredByHandler") return;
  if (typeof scope !== "object") {
    throw new AspenError("forbidden", reason ?? "this needs a ticket without key prefixes");
  }
  const { keys, ranges } = scope;
  const isKeyAllowed = (key: string) => keyPrefixes.some((prefix) => key.startsWith(prefix));
  const isRangeAllowed = (range: KeyRange) => keyPrefixes.some((prefix) => isRangeWithin(range, prefix));
  if (keys.every(isKeyAllowed) && ranges.every(isRangeAllowed)) return;
  throw new AspenError("forbidden", reason ?? "the ticket does not reach these keys");
}

/**
 * A range is within a prefix when both of its bounds are, since every key between two keys with the prefix has it too.
 * Its end is excluded, so it may also be the first text after all keys with the prefix.
 */
function isRangeWithin(range: KeyRange, prefix: string): boolean {
  if (range.kind === "prefix") return range.prefix.startsWith(prefix);
  const { start, end } = range;
  return start.startsWith(prefix) && (end.startsWith(prefix) || end === prefixEnd(prefix));
}
