/**
 * The CRC-32 that earlier releases stored on Node.js 22 for an entry with an empty value. There, `crc32` returns it for
 * some empty arrays, whatever the start value is.
 */
export const OLD_EMPTY_VALUE_CRC = 0;
