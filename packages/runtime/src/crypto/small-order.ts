import { hexToBytes } from "../collections/bytes.ts";

/** The index of the last byte of an encoded point. Its top bit is the sign of x, which the comparison ignores. */
const SIGN_BYTE = 31;

/** The y coordinates of the eight points whose order divides 8, and the two that can also be written as y + p. */
const COORDINATES: readonly Uint8Array[] = /* @__PURE__ */ [
  "0000000000000000000000000000000000000000000000000000000000000000",
  "0100000000000000000000000000000000000000000000000000000000000000",
  "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
  "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
  "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
].map(hexToBytes);

/** Whether the bytes start with an Ed25519 point of small order. No honestly generated key or signature does. */
export function startsWithSmallOrder(bytes: Uint8Array): boolean {
  return COORDINATES.some((y) =>
    y.every((byte, index) => byte === ((bytes[index] ?? 0) & (index === SIGN_BYTE ? 0x7f : 0xff))),
  );
}
