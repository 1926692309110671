const CRC32_POLYNOMIAL = 0xed_b8_83_20;

/**
 * Repairs a single flipped bit in place, by finding the bit that explains a wrong CRC-32. Other damage is mistaken for
 * such a bit with a chance of one in 2^32 for each bit of `bytes`.
 * @param bytes the last part of the data that the CRC covers
 * @param difference the computed CRC xor the stored one
 * @returns whether the bytes match the stored CRC now
 */
export function undoFlippedBit(bytes: Uint8Array, difference: number): boolean {
  if (difference === 0) return true;
  for (let bit = bytes.byteLength * 8 - 1, effect = 1; bit >= 0; bit -= 1) {
    effect = (effect >>> 1) ^ (effect & 1 ? CRC32_POLYNOMIAL : 0);
    if (effect !== difference) continue;
    bytes[bit >>> 3] = (bytes[bit >>> 3] ?? 0) ^ (1 << (bit & 7));
    return true;
  }
  return false;
}
