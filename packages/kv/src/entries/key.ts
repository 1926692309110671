import { AspenError } from "@aspenjs/runtime";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";

/** The start of every system key. Clients cannot use such keys, and scans never return them. */
export const SYSTEM_KEY_PREFIX = "\u0000";

/**
 * This pattern enables a fast path: for keys as long as file paths, the engine's built-in search and string comparison
 * are several times as fast as a loop.
 */
const SURROGATE_OR_ABOVE = /[\ud800-\uffff]/;

/**
 * Rejects text that cannot be a client's key.
 * @throws AspenError `invalid_request` (empty, unpaired surrogate, system key) or `key_too_large`
 */
export function assertUserKey(key: string): void {
  if (key.length === 0) throw new AspenError("invalid_request", "a key must not be empty");
  if (!key.isWellFormed()) throw new AspenError("invalid_request", "a key must not hold an unpaired surrogate");
  if (key.startsWith(SYSTEM_KEY_PREFIX)) {
    throw new AspenError("invalid_request", "keys that start with U+0000 belong to the system");
  }
  const size = utf8ByteLength(key);
  if (size > limits.keyBytesMax) {
    throw new AspenError("key_too_large", `key of ${size} bytes exceeds ${limits.keyBytesMax}`, {
      details: { size, max: limits.keyBytesMax },
    });
  }
}

/**
 * Compares keys by their UTF-8 bytes, which is the order of their code points. JavaScript compares UTF-16 units
 * instead, and so puts U+10000 and above (surrogates) before U+E000 to U+FFFF.
 */
export function compareKeys(left: string, right: string): number {
  // UTF-16 and UTF-8 order differ only where both keys have a code unit from U+D800 up, so the fast comparison is
  // right.
  if (!SURROGATE_OR_ABOVE.test(left)) return left < right ? -1 : Number(left !== right);
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index += 1) {
    const leftUnit = left.charCodeAt(index);
    const rightUnit = right.charCodeAt(index);
    if (leftUnit !== rightUnit) return codePointRank(leftUnit) - codePointRank(rightUnit);
  }
  return left.length - right.length;
}

/** Moves surrogates after all other units, where their code points belong. */
function codePointRank(unit: number): number {
  if (unit >= 0xe000) return unit - 0x800;
  if (unit >= 0xd800) return unit + 0x2000;
  return unit;
}
