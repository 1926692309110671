/**
 * Converts between bytes and text for decoders of text. Every byte sequence gives a text, and every text, unpaired
 * surrogates included, has bytes: UTF-8 with surrogates encoded like other code points (WTF-8); bytes that do not fit
 * become the code points with their own numbers.
 */
/** The smallest code point that needs a UTF-8 sequence of each length, indexed by that length. */
const CODE_POINT_MIN = [0, 0, 0x80, 0x800, 0x1_0000];

const textEncoder = new TextEncoder();

/** Decodes any bytes as text. It allocates only four bytes per input byte, so that it hardly affects measurements. */
export function textOf(bytes: Uint8Array): string {
  const units = new Uint16Array(bytes.byteLength);
  let length = 0;
  for (let at = 0; at < bytes.byteLength;) {
    const byteLength = sequenceLength(bytes, at);
    const codePoint = codePointOf(bytes, at, byteLength);
    if (codePoint > 0xffff) units[length++] = 0xd800 + ((codePoint - 0x1_0000) >> 10);
    units[length++] = codePoint > 0xffff ? 0xdc00 + (codePoint & 0x3ff) : codePoint;
    at += byteLength;
  }
  return Buffer.from(units.buffer, 0, 2 * length).toString("utf16le");
}

export function bytesOf(text: string): Uint8Array {
  if (text.isWellFormed()) return textEncoder.encode(text);
  return Uint8Array.from(
    Array.from(text).flatMap((character) => {
      const codePoint = character.codePointAt(0) ?? 0;
      if (codePoint < 0xd800 || codePoint > 0xdfff) return [...textEncoder.encode(character)];
      return [0xe0 | (codePoint >> 12), 0x80 | ((codePoint >> 6) & 63), 0x80 | (codePoint & 63)];
    }),
  );
}

/** Returns the length of the UTF-8 sequence that starts at `at`, or 1 if no valid sequence starts there. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const lead = bytes[at] ?? 0;
  const byteLength = lead < 0xc2 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 1;
  for (let offset = 1; offset < byteLength; offset += 1) {
    if (((bytes[at + offset] ?? 0) & 0xc0) !== 0x80) return 1;
  }
  if (byteLength === 1) return 1;
  const codePoint = codePointOf(bytes, at, byteLength);
  // Overlong sequences count as invalid, because they would give an ASCII text a second byte form.
  const isShortest = codePoint >= (CODE_POINT_MIN[byteLength] ?? 0);
  return isShortest && codePoint <= 0x10_ff_ff ? byteLength : 1;
}

function codePointOf(bytes: Uint8Array, at: number, byteLength: number): number {
  const lead = bytes[at] ?? 0;
  if (byteLength === 1) return lead;
  let codePoint = lead & (0x7f >> byteLength);
  for (let offset = 1; offset < byteLength; offset += 1) {
    codePoint = (codePoint << 6) | ((bytes[at + offset] ?? 0) & 63);
  }
  return codePoint;
}
