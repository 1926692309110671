export { bytesToLatin1 as nameOfBytes, compareBytes } from "@aspenjs/runtime/internal";

export const NO_BYTES = new Uint8Array(0);

/** Sorts behind every key, which is text in UTF-8, and behind everything that begins with one. */
export const LAST = Uint8Array.of(0xff);

/** How many bytes both begin with. */
export function sharedLength(left: Uint8Array, right: Uint8Array): number {
  const end = Math.min(left.byteLength, right.byteLength);
  let length = 0;
  while (length < end && left[length] === right[length]) length += 1;
  return length;
}
