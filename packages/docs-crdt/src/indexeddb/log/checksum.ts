const POLYNOMIAL = 0xed_b8_83_20;

/** Four look-up tables in one array, so that each step of the CRC processes four bytes ("slicing by 4"). */
let tables: Int32Array | undefined;

/** CRC-32, as zlib computes it. Browsers have no checksum that can be called synchronously. */
export function crc32(bytes: Uint8Array, previous = 0): number {
  const table = (tables ??= makeTables());
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const end = bytes.byteLength;
  let sum = ~previous;
  let offset = 0;
  for (; offset + 4 <= end; offset += 4) {
    sum ^= view.getInt32(offset, true);
    sum =
      (table[768 + (sum & 255)] ?? 0) ^
      (table[512 + ((sum >>> 8) & 255)] ?? 0) ^
      (table[256 + ((sum >>> 16) & 255)] ?? 0) ^
      (table[sum >>> 24] ?? 0);
  }
  for (; offset < end; offset += 1) sum = (table[(sum ^ view.getUint8(offset)) & 255] ?? 0) ^ (sum >>> 8);
  return ~sum >>> 0;
}

function makeTables(): Int32Array {
  const table = new Int32Array(4 * 256);
  for (let index = 0; index < table.length; index += 1) {
    let sum = index < 256 ? index : (table[index - 256] ?? 0);
    for (let bit = 0; bit < 8; bit += 1) sum = (sum >>> 1) ^ (sum & 1 ? POLYNOMIAL : 0);
    table[index] = sum;
  }
  return table;
}
