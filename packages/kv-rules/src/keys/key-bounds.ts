/**
 * Which keys a scan or a range visits, in the order of their UTF-8 bytes.
 *
 * Keys that start with U+0000 belong to the system. They are the lowest keys, so scans and ranges leave them out by
 * starting at U+0001 or above. A read by name does return them.
 */
import { compareKeys, limits, type KeyRange, type ScanQuery } from "@aspenjs/kv";
import { prefixEnd, SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { assert } from "@aspenjs/runtime/internal";

/** A range of keys: `lower` is included, and `upper` is not. Without `upper` the range reaches to the last key. */
export interface KeyBounds {
  readonly lower: string;
  readonly upper: string | undefined;
}

const USER_KEY_LOWEST = "\u0001";

/**
 * Returns the bounds of the keys that a scan has yet to visit after `query.after`, or `undefined` if they are empty.
 */
export function scanBounds(query: ScanQuery): KeyBounds | undefined {
  assert(Number.isSafeInteger(query.limit), "a scan limit is an integer");
  assert(query.limit >= 0 && query.limit <= limits.scanLimitMax, "a scan limit is within its bound");
  const bounds = withoutSystemKeys(rangeBounds(query.range));
  return unlessEmpty(query.after === undefined ? bounds : behind(query.after, query.reverse, bounds));
}

/** Returns the bounds of a range without the system keys, or `undefined` if no key can lie within them. */
export function userKeyBounds(range: KeyRange): KeyBounds | undefined {
  return unlessEmpty(withoutSystemKeys(rangeBounds(range)));
}

function unlessEmpty(bounds: KeyBounds): KeyBounds | undefined {
  return bounds.upper !== undefined && compareKeys(bounds.lower, bounds.upper) >= 0 ? undefined : bounds;
}

function rangeBounds(range: KeyRange): KeyBounds {
  if (range.kind === "range") {
    assertWellFormed(range.start);
    assertWellFormed(range.end);
    return { lower: range.start, upper: range.end };
  }
  assertWellFormed(range.prefix);
  return { lower: range.prefix, upper: prefixEnd(range.prefix) };
}

function withoutSystemKeys({ lower, upper }: KeyBounds): KeyBounds {
  const isAmongSystemKeys = lower === "" || lower.startsWith(SYSTEM_KEY_PREFIX);
  return { lower: isAmongSystemKeys ? USER_KEY_LOWEST : lower, upper };
}

function behind(after: string, isReverse: boolean, { lower, upper }: KeyBounds): KeyBounds {
  assertWellFormed(after);
  if (isReverse) return { lower, upper: upper === undefined || compareKeys(after, upper) < 0 ? after : upper };
  // The smallest string above `after` is `after` followed by U+0000.
  const next = `${after}\u0000`;
  return { lower: compareKeys(next, lower) > 0 ? next : lower, upper };
}

function assertWellFormed(text: string): void {
  assert(text.isWellFormed(), "a scan bound must not hold an unpaired surrogate");
}
