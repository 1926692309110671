export { bytesToLatin1 as nameOfBytes, compareBytes } from "@aspenjs/runtime/internal";

export const NO_BYTES = new Uint8Array(0);

/** An upper bound that sorts after every key and every id that begins with one, because UTF-8 has no byte 0xff. */
export const LAST = Uint8Array.of(0xff);

/** Returns the length of the common prefix of the two byte strings. */
export function sharedLength(left: Uint8Array, right: Uint8Array): number {
  const end = Math.min(left.byteLength, right.byteLength);
  let length = 0;
  while (length < end && left[length] === right[length]) length += 1;
  return length;
}
