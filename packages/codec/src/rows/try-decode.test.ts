import { expect, test } from "vitest";
import { DecodeError } from "../cbor/cell.ts";
import { mustDecode, tryDecode } from "./try-decode.ts";

function firstByte([byte]: Uint8Array): number {
  if (byte === undefined) throw new DecodeError("empty");
  if (byte === 0) throw new TypeError("a bug");
  return byte;
}

test("tryDecode hides a refusal of the decoder, and no bug", () => {
  expect([tryDecode(firstByte, Uint8Array.of(7)), tryDecode(firstByte, Uint8Array.of())]).toEqual([7, undefined]);
  expect(() => tryDecode(firstByte, Uint8Array.of(0))).toThrow(TypeError);
});

test("mustDecode gives a refusal of the decoder a code, and none to a bug", () => {
  const decode = (...bytes: number[]) => mustDecode(firstByte, Uint8Array.from(bytes), "corrupt", (why) => `is ${why}`);
  expect(decode(7)).toBe(7);
  const refusal = { code: "corrupt", message: "is empty", cause: expect.any(DecodeError) };
  expect(() => decode()).toThrow(expect.objectContaining(refusal));
  expect(() => decode(0)).toThrow(TypeError);
});
