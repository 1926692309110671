import * as fc from "fast-check";
import { expect, test } from "vitest";
import * as native from "../node/bytes.ts";
import * as portable from "./bytes.ts";

const EDGE_BYTES = [0, 0x41, 0x7f, 0x80, 0x9f, 0xa0, 0xbb, 0xbf, 0xc0, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xff];
const EDGE_UNITS = [
  "a",
  "\0",
  "\x7f",
  "\x80",
  "\u07ff",
  "\u0800",
  "\ud800",
  "\udc00",
  "\ufeff",
  "\uffff",
  "\u{10ffff}",
];

/** Views that do not start at the start of their buffer. */
const someBytes = fc
  .oneof(fc.uint8Array({ maxLength: 200, size: "max" }), fc.array(fc.constantFrom(...EDGE_BYTES)))
  .map((bytes) => Uint8Array.of(9, ...bytes, 9).subarray(1, -1));
const someText = fc.oneof(
  fc.string({ maxLength: 100, size: "max" }),
  fc.string({ unit: fc.constantFrom(...EDGE_UNITS) }),
);
const plain = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

function expectSameText(bytes: Uint8Array): void {
  expect(portable.bytesToHex(bytes)).toBe(native.bytesToHex(bytes));
  expect(portable.bytesToBase64Url(bytes)).toBe(native.bytesToBase64Url(bytes));
  expect(portable.bytesToText(bytes)).toBe(native.bytesToText(bytes));
  expect(portable.bytesToLatin1(bytes)).toBe(native.bytesToLatin1(bytes));
  expect(portable.hexToBytes(native.bytesToHex(bytes))).toEqual(bytes);
  expect(portable.base64UrlToBytes(native.bytesToBase64Url(bytes))).toEqual(bytes);
  expect(portable.latin1ToBytes(native.bytesToLatin1(bytes))).toEqual(bytes);
}

test("bytes become the same text as on Node.js, and that text the same bytes", async () => {
  await fc.assert(fc.property(someBytes, expectSameText), { numRuns: 500 });
  expectSameText(Uint8Array.of(0xef, 0xbb, 0xbf, 0x41));
  expectSameText(Uint8Array.from({ length: 200_001 }, (_, index) => index * 7));
});

test("text has the same UTF-8 as on Node.js, also with lone surrogates", async () => {
  const property = fc.property(someText, (text) => {
    expect(portable.textToBytes(text)).toEqual(plain(native.textToBytes(text)));
    expect(portable.textByteLength(text)).toBe(native.textByteLength(text));
  });
  await fc.assert(property, { numRuns: 500 });
});

test("bytes have the same order as on Node.js", async () => {
  const property = fc.property(someBytes, someBytes, someBytes, (start, ...ends) => {
    const [left, right] = [portable.joinBytes([start, ends[0]]), native.joinBytes([start, ends[1]])];
    expect(portable.compareBytes(left, right)).toBe(native.compareBytes(left, right));
  });
  await fc.assert(property, { numRuns: 500 });
});

test("malformed hex and base64 have the same outcome as on Node.js", async () => {
  const canonical = (platform: typeof native, text: string): boolean =>
    platform.bytesToBase64Url(platform.base64UrlToBytes(text)) === text;
  const property = fc.property(
    fc.string({ unit: fc.constantFrom(..."09afAFgGQ@`:-_+/= \n".split("")), maxLength: 6 }),
    (text) => {
      expect(portable.hexToBytes(text)).toEqual(plain(native.hexToBytes(text)));
      expect(canonical(portable, text)).toBe(canonical(native, text));
    },
  );
  await fc.assert(property, { numRuns: 2_000 });
});
