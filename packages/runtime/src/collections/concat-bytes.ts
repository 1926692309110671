const addLength = (sum: number, piece: Uint8Array): number => sum + piece.byteLength;

/**
 * Concatenates the pieces into a newly allocated buffer. `Buffer.concat` may return a part of a shared pool instead.
 */
export function concatBytes(pieces: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce(addLength, 0));
  let offset = 0;
  for (const piece of pieces) {
    bytes.set(piece, offset);
    offset += piece.byteLength;
  }
  return bytes;
}
