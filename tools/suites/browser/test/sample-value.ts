/**
 * Returns pseudo-random bytes that depend only on the seed, so that a page and its test can both produce them. They
 * cannot be compressed, so they take their full size in a browser's storage.
 */
export function sampleValue(seed: number, byteLength: number): Uint8Array {
  const bytes = new Uint8Array(byteLength);
  let word = seed;
  for (let index = 0; index < byteLength; index += 1) {
    word = (Math.imul(word, 1_664_525) + 1_013_904_223) | 0;
    bytes[index] = word >>> 24;
  }
  return bytes;
}
