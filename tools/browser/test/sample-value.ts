/** The same bytes in a page and in a test. They cannot be compressed, so they take their size in a browser's storage. */
export function sampleValue(seed: number, byteLength: number): Uint8Array {
  const bytes = new Uint8Array(byteLength);
  let word = seed;
  for (let index = 0; index < byteLength; index += 1) {
    word = (Math.imul(word, 1_664_525) + 1_013_904_223) | 0;
    bytes[index] = word >>> 24;
  }
  return bytes;
}
