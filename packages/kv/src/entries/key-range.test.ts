import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { prefixEnd } from "./key-range.ts";
import { compareKeys } from "./key.ts";

const nastyCharacter = fc.constantFrom(
  "\u0000",
  "\u0001",
  "a",
  "\ud7ff",
  "\ue000",
  "\uFFFF",
  "\u{10000}",
  "\u{10FFFF}",
);
const text = fc.oneof(
  fc.array(nastyCharacter, { maxLength: 4 }).map((characters) => characters.join("")),
  fc.string({ unit: "binary", maxLength: 6 }),
);

describe("prefixEnd", () => {
  test.each([
    ["a", "b"],
    ["a\u007f", "a\u0080"],
    ["a\ud7ff", "a\ue000"],
    ["a\uFFFF", "a\u{10000}"],
    ["a\u{10FFFF}", "b"],
    ["a\u{10FFFF}\u{10FFFF}", "b"],
    ["a\u0000", "a\u0001"],
  ])("of %j is %j", (prefix, end) => {
    expect(prefixEnd(prefix)).toBe(end);
  });

  test.each(["", "\u{10FFFF}", "\u{10FFFF}\u{10FFFF}"])("of %j is nothing", (prefix) => {
    expect(prefixEnd(prefix)).toBeUndefined();
  });

  test("a text is between a prefix and its end exactly when it starts with the prefix", async () => {
    await fc.assert(
      fc.property(text, text, fc.boolean(), (prefix, other, isExtended) => {
        const candidate = isExtended ? prefix + other : other;
        const end = prefixEnd(prefix);
        const isBetween = compareKeys(candidate, prefix) >= 0 && (end === undefined || compareKeys(candidate, end) < 0);
        expect(isBetween).toBe(candidate.startsWith(prefix));
      }),
      { numRuns: 500 },
    );
  });
});
