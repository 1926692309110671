import { utf8ByteLength } from "@aspenjs/runtime/internal";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readUtf8, writeUtf8 } from "./utf8.ts";

/** Any UTF-16 units, including unpaired surrogates. */
const units = fc
  .array(fc.oneof(fc.integer({ min: 0, max: 0xffff }), fc.integer({ min: 0xd7ff, max: 0xe000 }), fc.nat(0x90)), {
    maxLength: 80,
  })
  .map((codes) => String.fromCharCode(...codes));

test("any text is written as the platform encodes it, and read back with unpaired surrogates replaced", async () => {
  await fc.assert(
    fc.property(units, fc.nat(5), (text, offset) => {
      const byteLength = utf8ByteLength(text);
      expect(byteLength).toBe(Buffer.byteLength(text));
      const target = new Uint8Array(offset + byteLength + 1).fill(7);
      writeUtf8(target, offset, text, byteLength);
      expect(Buffer.compare(target.subarray(offset, offset + byteLength), Buffer.from(text))).toBe(0);
      expect([...target.subarray(0, offset), target.at(-1)]).toEqual(Array.from({ length: offset + 1 }, () => 7));
      expect(readUtf8(target, offset, offset + byteLength)).toBe(text.toWellFormed());
    }),
    { numRuns: 500 },
  );
});

test("bytes are read or refused as by the platform's strict decoder", async () => {
  const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      const outcome = (read: () => string): string => {
        try {
          return `read ${read()}`;
        } catch {
          return "refused";
        }
      };
      expect(outcome(() => readUtf8(bytes, 0, bytes.byteLength))).toBe(outcome(() => strict.decode(bytes)));
    }),
    { numRuns: 500 },
  );
});

test("a long text is written whole, whichever character ends it", () => {
  const start = "a".repeat(60);
  const wrong: string[] = [];
  // This range has all characters of one and two bytes, and the first ones of three.
  for (let unit = 0; unit < 0x900; unit += 1) {
    const text = start + String.fromCharCode(unit);
    const expected = Buffer.from(text);
    const target = new Uint8Array(expected.byteLength);
    writeUtf8(target, 0, text, expected.byteLength);
    if (!expected.equals(target)) wrong.push(unit.toString(16));
  }
  expect(wrong).toEqual([]);
});
