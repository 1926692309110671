import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { undoFlippedBit } from "./flipped-bit.ts";

const WRITTEN = Buffer.from("a value of some length");

test("every single bit is flipped back", () => {
  for (let bit = 0; bit < WRITTEN.length * 8; bit += 1) {
    const bytes = WRITTEN.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte));
    expect(undoFlippedBit(bytes, crc32(bytes, 7) ^ crc32(WRITTEN, 7))).toBe(true);
    expect(bytes).toEqual(WRITTEN);
  }
});

test("other damage is left as it is", () => {
  const bytes = Buffer.from("a VAlue of some length");
  expect(undoFlippedBit(bytes, crc32(bytes) ^ crc32(WRITTEN))).toBe(false);
  expect(bytes.toString()).toBe("a VAlue of some length");
});
