/**
 * Decodes a text file. Shells and editors on Windows write UTF-16 with a byte order mark, or UTF-8 with one.
 * @returns `undefined` for other encodings
 */
export function decodeTextFile(bytes: Uint8Array): string | undefined {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}
