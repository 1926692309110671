import * as fc from "fast-check";

const codePoint = fc.oneof(fc.integer({ min: 0, max: 0xff }), fc.integer({ min: 0, max: 0x10ffff }));

/** Text of any code points, control characters included. `fc.string({ unit: "binary" })` takes seconds to construct. */
export function anyText(length: { readonly minLength?: number; readonly maxLength: number }): fc.Arbitrary<string> {
  return fc
    .array(codePoint, length)
    .map((codePoints) => String.fromCodePoint(...codePoints))
    .filter((text) => text.isWellFormed());
}

/** Any key that a client may write. */
export function anyKey(maxLength: number): fc.Arbitrary<string> {
  return anyText({ minLength: 1, maxLength }).filter((key) => !key.startsWith("\u0000"));
}
