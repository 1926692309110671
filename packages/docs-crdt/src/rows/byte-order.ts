export const NO_BYTES = new Uint8Array(0);

/** Sorts behind every key, which is text in UTF-8, and behind everything that begins with one. */
export const LAST = Uint8Array.of(0xff);

/** Text with one character for each byte, for sets and maps. It has the order of the bytes. */
export function nameOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  return Buffer.compare(left, right);
}

/** How many bytes both begin with. */
export function sharedLength(left: Uint8Array, right: Uint8Array): number {
  const end = Math.min(left.byteLength, right.byteLength);
  let length = 0;
  while (length < end && left[length] === right[length]) length += 1;
  return length;
}
