import { compareKeys, type KeyRange } from "@aspenjs/kv";
import * as fc from "fast-check";
import { expect } from "vitest";
import { VisibleKeys } from "../../src/core/tickets/visible-keys.ts";

/** Characters next to each place where the order of UTF-16 differs, next to surrogates, and the last one of all. */
const CHARACTERS = ["\u0000", "\u0001", "a", "b", "\uD7FF", "\uE000", "\uFFFF", "\u{10000}", "\u{10FFFF}"];
const text = fc.array(fc.constantFrom(...CHARACTERS), { maxLength: 4 }).map((characters) => characters.join(""));
const prefixes = fc.array(text, { maxLength: 4 });
const range: fc.Arbitrary<KeyRange> = fc.oneof(
  text.map((prefix) => ({ kind: "prefix" as const, prefix })),
  fc.record({ kind: fc.constant("range" as const), start: text, end: text }),
);

function isIn(key: string, range: KeyRange | undefined): boolean {
  if (range === undefined) return false;
  if (range.kind === "prefix") return key.startsWith(range.prefix);
  return compareKeys(key, range.start) >= 0 && compareKeys(key, range.end) < 0;
}

/** The definition, to compare with. */
function isVisible(key: string, keyPrefixes: readonly string[]): boolean {
  if (key.startsWith("\u0000")) return false;
  return keyPrefixes.length === 0 || keyPrefixes.some((prefix) => key.startsWith(prefix));
}

const keys = fc.array(text, { minLength: 10, maxLength: 40 });

/** Compares `VisibleKeys` with the definition of a prefix, for ranges and keys that are hard to order. */
export async function checkVisibleKeys(parameters: fc.Parameters<[string[], KeyRange, string[]]>): Promise<void> {
  await fc.assert(
    fc.property(prefixes, range, keys, (keyPrefixes, whole, probes) => {
      const visible = new VisibleKeys(keyPrefixes);
      const narrowed = visible.narrow(whole);
      for (const key of probes) {
        expect(visible.has(key)).toBe(isVisible(key, keyPrefixes));
        // All visible keys stay in the range, and no key is added to it.
        if (isVisible(key, keyPrefixes)) expect(isIn(key, narrowed)).toBe(isIn(key, whole));
        else if (!isIn(key, whole)) expect(isIn(key, narrowed)).toBe(false);
      }
      if (narrowed === undefined || keyPrefixes.length === 0) return;
      // The range begins where a visible key could be.
      const start = narrowed.kind === "prefix" ? narrowed.prefix : narrowed.start;
      expect(start === "\u0001" || keyPrefixes.some((prefix) => start.startsWith(prefix))).toBe(true);
    }),
    parameters,
  );
}
