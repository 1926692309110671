import { utf8ByteLength } from "@aspenjs/runtime/internal";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { codeOf } from "../../test/refusal-of.ts";
import { limits } from "../limits.ts";
import { assertUserKey, compareKeys } from "./key.ts";

/** Text with characters from both sides of each boundary at which the length in UTF-8 or UTF-16 changes. */
const text = fc.string({
  unit: fc.oneof(
    fc.constantFrom("a", "b", "\u0000", "\u007F", "\u0080", "\u07FF", "\u0800", "\uD7FF", "\uE000", "\uFEFF", "\uFFFD"),
    fc.constantFrom("\uFFFF", "\u{10000}", "\u{1F332}", "\u{1F468}\u200D\u{1F469}", "\u{10FFFF}"),
    fc.integer({ min: 0xe000, max: 0xffff }).map((codePoint) => String.fromCodePoint(codePoint)),
    fc.integer({ min: 0x10000, max: 0x10ffff }).map((codePoint) => String.fromCodePoint(codePoint)),
    fc.string({ unit: "binary", minLength: 1, maxLength: 1 }),
  ),
  maxLength: 12,
});

describe("compareKeys", () => {
  test("compares texts by their UTF-8 bytes", async () => {
    await fc.assert(
      fc.property(text, text, (left, right) => {
        expect(Math.sign(compareKeys(left, right))).toBe(Buffer.compare(Buffer.from(left), Buffer.from(right)));
      }),
      { numRuns: 1_000 },
    );
  });

  test("compares texts with a common start by their UTF-8 bytes", async () => {
    await fc.assert(
      fc.property(text, text, text, (start, left, right) => {
        const [one, other] = [start + left, start + right];
        expect(Math.sign(compareKeys(one, other))).toBe(Buffer.compare(Buffer.from(one), Buffer.from(other)));
      }),
      { numRuns: 500 },
    );
  });

  test("returns 0 for equal texts only", async () => {
    await fc.assert(
      fc.property(text, text, (left, right) => {
        expect(compareKeys(left, right) === 0).toBe(left === right);
      }),
    );
  });

  test("puts surrogates last, unlike JavaScript's own order", () => {
    const [tree, replacement] = ["\u{1F332}", "\uFFFD"];
    expect([replacement, tree].sort()).toEqual([tree, replacement]);
    expect([tree, replacement].sort(compareKeys)).toEqual([replacement, tree]);
  });
});

describe("utf8ByteLength", () => {
  test("returns the length in UTF-8", async () => {
    await fc.assert(
      fc.property(text, (value) => {
        expect(utf8ByteLength(value)).toBe(Buffer.byteLength(value));
      }),
      { numRuns: 1_000 },
    );
  });

  test.each([
    ["", 0],
    ["a", 1],
    ["\u0000", 1],
    ["é", 2],
    ["\uFFFD", 3],
    ["\u{1F332}", 4],
    ["a\u{1F332}b", 6],
    ["\uD800a", 4],
    ["\uD800\uD83C\uDF32", 7],
    ["\uDC00", 3],
  ])("%j has %i bytes", (value, byteLength) => {
    expect(utf8ByteLength(value)).toBe(byteLength);
  });
});

describe("assertUserKey", () => {
  test.each([
    ["an empty key", "", "invalid_request"],
    ["an unpaired high surrogate", "a\uD800", "invalid_request"],
    ["an unpaired low surrogate", "\uDC00a", "invalid_request"],
    ["surrogates in the wrong order", "\uDC00\uD800", "invalid_request"],
    ["the system prefix itself", "\u0000", "invalid_request"],
    ["a system key", "\u0000sessions", "invalid_request"],
    ["a long system key", "\u0000".repeat(2_000), "invalid_request"],
    ["one byte too many", "k".repeat(limits.keyBytesMax + 1), "key_too_large"],
    ["one byte too many, in two-byte characters", `${"é".repeat(limits.keyBytesMax / 2)}k`, "key_too_large"],
    ["one character", "k", undefined],
    ["U+0000 inside", "a\u0000b", undefined],
    ["U+0001 first", "\u0001", undefined],
    ["the maximum length", "k".repeat(limits.keyBytesMax), undefined],
    ["the maximum length, in four-byte characters", "\u{1F332}".repeat(limits.keyBytesMax / 4), undefined],
  ])("%s", (_name, key, code) => {
    expect(codeOf(() => assertUserKey(key))).toBe(code);
  });

  test("reports the size of a key and the limit", () => {
    expect(() => {
      assertUserKey("é".repeat(1_000));
    }).toThrow(expect.objectContaining({ details: { size: 2_000, max: limits.keyBytesMax }, retryable: false }));
  });
});
