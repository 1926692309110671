import * as fc from "fast-check";
import { expect, test } from "vitest";
import { printable, printableLines, printableTable, safeJson } from "./printable.ts";

const anyCodePoint = fc.oneof(fc.integer({ min: 0, max: 0xff }), fc.integer({ min: 0, max: 0x10ffff }));
const anyText = fc
  .array(anyCodePoint, { maxLength: 20 })
  .map((codePoints) => String.fromCodePoint(...codePoints))
  .filter((text) => text.isWellFormed());

test("characters that affect a terminal are escaped", () => {
  expect(printable("a\u001b[31mb\n\r\t\u0000\u009b\u202e")).toBe("a\\u001b[31mb\\n\\r\\t\\u0000\\u009b\\u202e");
});

test("other text is unchanged, in any script", () => {
  expect(printable("Espe, осина, ポプラ, 🌲")).toBe("Espe, осина, ポプラ, 🌲");
});

test("printable text has no control characters and no line breaks", async () => {
  await fc.assert(
    fc.property(anyText, (text) => {
      expect(printable(text)).not.toMatch(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
    }),
  );
});

test("JSON has no character that affects a terminal, and parses to the same value", async () => {
  expect(safeJson({ a: "\u007f\u009b2J\u202e\u2028" })).toBe('{"a":"\\u007f\\u009b2J\\u202e\\u2028"}');
  await fc.assert(
    fc.property(anyText, (text) => {
      const json = safeJson([text], 2);
      expect(JSON.parse(json)).toEqual([text]);
      expect(json.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
    }),
  );
});

test("an error message keeps its lines only", () => {
  expect(printableLines("unknown '\u001b[8m\u009b'\n\t(try --help)")).toBe(
    "unknown '\\u001b[8m\\u009b'\n\t(try --help)",
  );
});

test("a table keeps its colours and lines only", () => {
  expect(printableTable("\u001b[1mKEY\u001b[22m\n\u001b[2J\u009b")).toBe("\u001b[1mKEY\u001b[22m\n\\u001b[2J\\u009b");
});
