/** The head of a cell has its major type in the first three bits, then its argument (RFC 8949, section 3). */
export const MAJOR_SHIFT = 5;
export const MAJOR_INTEGER = 0;
export const MAJOR_NEGATIVE = 1;
export const MAJOR_BYTES = 2;
export const MAJOR_TEXT = 3;
export const MAJOR_LIST = 4;

export const FALSE = 0xf4;
export const TRUE = 0xf5;
export const NULL = 0xf6;

/**
 * An argument below 24 is stored in the head's first byte. These values there say instead how many bytes of argument
 * follow.
 */
export const ONE_BYTE = 24;
export const TWO_BYTES = 25;
export const FOUR_BYTES = 26;
export const EIGHT_BYTES = 27;
export const ARGUMENT_BITS = 0x1f;

export const UINT8_RANGE = 0x100;
export const UINT16_RANGE = 0x1_0000;
export const UINT32_RANGE = 2 ** 32;

/**
 * Returns the encoded size of a CBOR head with this argument: a whole integer, or the length prefix of a text, byte
 * string or list.
 */
export function headLength(argument: number): number {
  if (argument < ONE_BYTE) return 1;
  if (argument < UINT8_RANGE) return 2;
  if (argument < UINT16_RANGE) return 3;
  return argument < UINT32_RANGE ? 5 : 9;
}
