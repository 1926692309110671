/**
 * Bytes and text without `Buffer`, with the same results on every platform. On Node.js a result may be a `Buffer` in a pool
 * of memory: copy it with `new Uint8Array(bytes)` before it goes to a user or stays for long, and never use its `slice`.
 */
import * as platform from "#platform/bytes";

/** Returns -1, 0 or 1. A prefix sorts before everything that starts with it. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  return platform.compareBytes(left, right);
}

/** Not for secrets: the time depends on the bytes. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.byteLength === right.byteLength && platform.compareBytes(left, right) === 0;
}

/** Faster than `concatBytes` for short results, which may share their `buffer` with others. */
export function joinBytes(pieces: readonly Uint8Array[]): Uint8Array {
  return platform.joinBytes(pieces);
}

/** In lower case. */
export function bytesToHex(bytes: Uint8Array): string {
  return platform.bytesToHex(bytes);
}

/** For text that was checked to be pairs of hexadecimal digits. */
export function hexToBytes(hex: string): Uint8Array {
  return platform.hexToBytes(hex);
}

/** With the alphabet for URLs, and without padding. */
export function bytesToBase64Url(bytes: Uint8Array): string {
  return platform.bytesToBase64Url(bytes);
}

/** Returns `undefined` for text that `bytesToBase64Url` does not write. */
export function base64UrlToBytes(text: string): Uint8Array | undefined {
  const bytes = platform.base64UrlToBytes(text);
  return platform.bytesToBase64Url(bytes) === text ? bytes : undefined;
}

/** In UTF-8. A lone surrogate becomes U+FFFD. */
export function textToBytes(text: string): Uint8Array {
  return platform.textToBytes(text);
}

/** From UTF-8. Malformed bytes become U+FFFD, and a byte order mark is kept. */
export function bytesToText(bytes: Uint8Array): string {
  return platform.bytesToText(bytes);
}

/** The length of `textToBytes(text)`. */
export function textByteLength(text: string): number {
  return platform.textByteLength(text);
}

/** Text with one character for each byte, for sets and maps. It has the order of the bytes. */
export function bytesToLatin1(bytes: Uint8Array): string {
  return platform.bytesToLatin1(bytes);
}

export function latin1ToBytes(text: string): Uint8Array {
  return platform.latin1ToBytes(text);
}
