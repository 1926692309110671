/**
 * Converts values of one type to bytes and back, synchronously. Both functions throw when they cannot convert a value.
 * The store rethrows an `AspenError` with the key added to its details, and wraps any other error in one.
 *
 * `Value` is what `decode` returns. `Input` is what `encode` accepts besides, such as a `Date` that comes back as text.
 */
export interface Codec<Value, Input = never> {
  /** Equal values should give equal bytes, because the store compares bytes. */
  encode(value: Input | Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

/** Returns the codec for values that are already bytes, which it passes through unchanged. */
export function bytes(): Codec<Uint8Array> {
  return { encode: sameBytes, decode: sameBytes };
}

export function sameBytes(value: Uint8Array): Uint8Array {
  return value;
}
