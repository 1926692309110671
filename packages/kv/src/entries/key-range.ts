import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { compareKeys } from "./key.ts";

/** All keys with a prefix (every key has the empty one), or all from `start` (included) to `end` (excluded). */
export type KeyRange =
  | { readonly kind: "prefix"; readonly prefix: string }
  | { readonly kind: "range"; readonly start: string; readonly end: string };

const CODE_POINT_MAX = 0x10_ff_ff;
const SURROGATE_FIRST = 0xd8_00;
const SURROGATE_LAST = 0xdf_ff;

/**
 * The first string after all strings that start with the prefix; `undefined` when there is none. It is the prefix with
 * its last code point raised by one, over the gap of the surrogates, which no key holds. U+10FFFF cannot be raised: it
 * is dropped, and the code point before it is raised.
 */
export function prefixEnd(prefix: string): string | undefined {
  const lastUnit = prefix.charCodeAt(prefix.length - 1);
  if (lastUnit + 1 < SURROGATE_FIRST) return prefix.slice(0, -1) + String.fromCharCode(lastUnit + 1);
  const points = Array.from(prefix, (character) => character.codePointAt(0) ?? 0);
  while (points.at(-1) === CODE_POINT_MAX) points.pop();
  const last = points.pop();
  if (last === undefined) return undefined;
  const raised = last + 1 === SURROGATE_FIRST ? SURROGATE_LAST + 1 : last + 1;
  return String.fromCodePoint(...points, raised);
}

/** Whether the range holds the key. */
export function isKeyInRange(key: string, range: KeyRange): boolean {
  if (range.kind === "prefix") return key.startsWith(range.prefix);
  return compareKeys(key, range.start) >= 0 && compareKeys(key, range.end) < 0;
}

/** @throws AspenError `invalid_request` */
export function assertKeyRange(range: KeyRange): void {
  const bounds = range.kind === "prefix" ? [range.prefix] : [range.start, range.end];
  for (const bound of bounds) assertBound(bound);
}

function assertBound(bound: string): void {
  if (!bound.isWellFormed()) {
    throw new AspenError("invalid_request", "a bound of a range must not hold an unpaired surrogate");
  }
  const size = utf8ByteLength(bound);
  if (size <= limits.rangeBoundBytesMax) return;
  throw new AspenError("invalid_request", `a bound of a range has at most ${limits.rangeBoundBytesMax} bytes`, {
    details: { size, max: limits.rangeBoundBytesMax },
  });
}
