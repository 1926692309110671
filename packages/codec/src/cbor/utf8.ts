/**
 * Reads and writes UTF-8. Most text in rows is short and ASCII, for which a loop is faster than a call into the engine.
 */
import { assert } from "@aspenjs/runtime/internal";

const SHORT_TEXT_MAX = 32;
const ASCII_RANGE = 0x80;
const UNITS_BY_LENGTH = Array.from({ length: SHORT_TEXT_MAX + 1 }, (_, length) => Array.from({ length }, () => 0));
const encoder = new TextEncoder();
/**
 * This decoder neither repairs malformed text nor drops a byte order mark, because otherwise one text would have two
 * encodings.
 */
const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Writes a text as UTF-8 at the offset. `byteLength` must be its length in UTF-8. */
export function writeUtf8(target: Uint8Array, offset: number, text: string, byteLength: number): void {
  // A text with one UTF-8 byte for each UTF-16 unit is ASCII.
  if (byteLength !== text.length) return writeBeyondAscii(target, offset, text, byteLength);
  if (byteLength <= SHORT_TEXT_MAX) {
    for (let index = 0; index < byteLength; index += 1) target[offset + index] = text.charCodeAt(index);
    return;
  }
  const { written } = encoder.encodeInto(text, target.subarray(offset, offset + byteLength));
  assert(written === byteLength, "a text has the given length");
}

/**
 * Encodes the text into new memory, and copies it to the target. `encodeInto` would save the copy, but in Node.js 26 it
 * can leave out a last character that fits exactly: it asks for three bytes of room for U+0400 to U+07FF, such as the
 * Cyrillic, Hebrew and Arabic letters, which take two (https://github.com/nodejs/node/issues/65994).
 */
function writeBeyondAscii(target: Uint8Array, offset: number, text: string, byteLength: number): void {
  const bytes = encoder.encode(text);
  assert(bytes.byteLength === byteLength, "a text has the given length");
  target.set(bytes, offset);
}

/** @throws TypeError if the bytes are malformed */
export function readUtf8(bytes: Uint8Array, start: number, end: number): string {
  if (end - start > SHORT_TEXT_MAX) return strictDecoder.decode(bytes.subarray(start, end));
  // The characters are collected in a reused array, because appending them one by one would allocate a string for each.
  const units = UNITS_BY_LENGTH[end - start] as number[];
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte >= ASCII_RANGE) return strictDecoder.decode(bytes.subarray(start, end));
    units[at - start] = byte;
  }
  return String.fromCharCode.apply(null, units);
}
