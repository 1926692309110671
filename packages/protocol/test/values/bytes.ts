import * as fc from "fast-check";

/** The bytes with one byte replaced: almost a valid message. */
export function damaged(bytes: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Uint8Array> {
  return fc.tuple(bytes, fc.nat(), fc.nat({ max: 255 })).map(([whole, position, byte]) => {
    const copy = Uint8Array.from(whole);
    copy[position % copy.byteLength] = byte;
    return copy;
  });
}

export function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

export function fromHex(text: string): Uint8Array {
  return Buffer.from(text, "hex");
}
