/**
 * Converts between bytes and text, with the same results on every platform. On Node.js a result may be a `Buffer` in a
 * shared pool. Copy it with `new Uint8Array(bytes)` before it goes to a user or is kept for long, and never use its
 * `slice`, which does not copy.
 */
import * as platform from "#platform/bytes";

/** Returns -1, 0 or 1. A prefix sorts before everything that starts with it. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  return platform.compareBytes(left, right);
}

/** Compares bytes for equality. Do not use it for secrets, because its running time depends on the bytes. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.byteLength === right.byteLength && platform.compareBytes(left, right) === 0;
}

/**
 * Concatenates the pieces. It is faster than `concatBytes` for short results, but these may share their `buffer` with
 * others.
 */
export function joinBytes(pieces: readonly Uint8Array[]): Uint8Array {
  return platform.joinBytes(pieces);
}

/** Encodes bytes as lower-case hex. */
export function bytesToHex(bytes: Uint8Array): string {
  return platform.bytesToHex(bytes);
}

/** Decodes hex without validating it. The caller must have checked that the text consists of pairs of hex digits. */
export function hexToBytes(hex: string): Uint8Array {
  return platform.hexToBytes(hex);
}

/** Encodes bytes as base64 with the URL-safe alphabet and without padding. */
export function bytesToBase64Url(bytes: Uint8Array): string {
  return platform.bytesToBase64Url(bytes);
}

/** Returns `undefined` for text that `bytesToBase64Url` does not write. */
export function base64UrlToBytes(text: string): Uint8Array | undefined {
  const bytes = platform.base64UrlToBytes(text);
  return platform.bytesToBase64Url(bytes) === text ? bytes : undefined;
}

/** Encodes text as UTF-8. A lone surrogate becomes U+FFFD. */
export function textToBytes(text: string): Uint8Array {
  return platform.textToBytes(text);
}

/** Decodes UTF-8. Malformed bytes become U+FFFD, and a byte order mark is kept. */
export function bytesToText(bytes: Uint8Array): string {
  return platform.bytesToText(bytes);
}

/** The length of `textToBytes(text)`. */
export function textByteLength(text: string): number {
  return platform.textByteLength(text);
}

/** Returns a string with one character for each byte, for use as a key in sets and maps. It sorts as the bytes do. */
export function bytesToLatin1(bytes: Uint8Array): string {
  return platform.bytesToLatin1(bytes);
}

export function latin1ToBytes(text: string): Uint8Array {
  return platform.latin1ToBytes(text);
}
