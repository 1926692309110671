/** For a text as long as a file path, the engine's search for this pattern is several times as fast as a loop. */
const NOT_ASCII = /[\u0080-\uffff]/;

/** Only short texts such as keys are cached, so that the cache does not keep a large value in memory. */
const CACHED_BYTES_MAX = 1_024;

/**
 * The last ASCII text that was measured. It is cached because checks and encoders measure one key many times in a row.
 */
let lastAscii = "";

/**
 * The length of the text in UTF-8, computed without encoding it. An unpaired surrogate counts as U+FFFD, which encoders
 * write in its place.
 */
export function utf8ByteLength(text: string): number {
  let byteLength = text.length;
  if (text === lastAscii) return byteLength;
  if (!NOT_ASCII.test(text)) {
    if (byteLength <= CACHED_BYTES_MAX) lastAscii = text;
    return byteLength;
  }
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    if (unit < 0x80) continue;
    if (unit < 0x800) {
      byteLength += 1;
      continue;
    }
    byteLength += 2;
    // A surrogate pair has two units and four bytes.
    if (isHighSurrogate(unit) && isLowSurrogate(text.charCodeAt(index + 1))) index += 1;
  }
  return byteLength;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit <= 0xdfff;
}
