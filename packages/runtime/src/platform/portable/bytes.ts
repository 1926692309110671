/** The functions of `collections/bytes.ts` in plain JavaScript. */
import { utf8ByteLength } from "../../collections/utf8-length.ts";

export { concatBytes as joinBytes } from "../../collections/concat-bytes.ts";
export { utf8ByteLength as textByteLength };

/** Up to this length, a loop is faster than a call of the browser's encoder or decoder. */
const SHORT_TEXT_MAX = 64;
/** The most bytes to pass to `String.fromCharCode` at once, because engines limit the number of arguments. */
const ARGUMENTS_MAX = 8_192;
const BASE64_URL = /^[\w-]*$/;

const encoder = /* @__PURE__ */ new TextEncoder();
const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { ignoreBOM: true });

export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const end = Math.min(left.length, right.length);
  for (let index = 0; index < end; index += 1) {
    const difference = (left[index] ?? 0) - (right[index] ?? 0);
    if (difference !== 0) return Math.sign(difference);
  }
  return Math.sign(left.length - right.length);
}

export function bytesToHex(bytes: Uint8Array): string {
  const digits = new Uint8Array(2 * bytes.length);
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes[index] ?? 0;
    digits[2 * index] = digitOf(byte >> 4);
    digits[2 * index + 1] = digitOf(byte & 15);
  }
  return bytesToLatin1(digits);
}

function digitOf(value: number): number {
  return value < 10 ? 0x30 + value : 0x61 - 10 + value;
}

/** Decodes hex, and stops before the first pair that is not hexadecimal, as Node.js does. */
export function hexToBytes(hex: string): Uint8Array {
  const bytes = new Uint8Array(hex.length >> 1);
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = (valueOfDigit(hex.charCodeAt(2 * index)) << 4) | valueOfDigit(hex.charCodeAt(2 * index + 1));
    if (byte < 0) return bytes.slice(0, index);
    bytes[index] = byte;
  }
  return bytes;
}

function valueOfDigit(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  const lowerCase = code | 0x20;
  return lowerCase >= 0x61 && lowerCase <= 0x66 ? lowerCase - 0x61 + 10 : -1;
}

export function bytesToBase64Url(bytes: Uint8Array): string {
  return btoa(bytesToLatin1(bytes)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Returns no bytes for text that `atob` would refuse. */
export function base64UrlToBytes(text: string): Uint8Array {
  if (text.length % 4 === 1 || !BASE64_URL.test(text)) return new Uint8Array(0);
  return latin1ToBytes(atob(text.replaceAll("-", "+").replaceAll("_", "/")));
}

export function textToBytes(text: string): Uint8Array {
  const isShortAscii = text.length <= SHORT_TEXT_MAX && utf8ByteLength(text) === text.length;
  return isShortAscii ? latin1ToBytes(text) : encoder.encode(text);
}

export function bytesToText(bytes: Uint8Array): string {
  const isShortAscii = bytes.length <= SHORT_TEXT_MAX && bytes.every((byte) => byte < 0x80);
  return isShortAscii ? bytesToLatin1(bytes) : decoder.decode(bytes);
}

/**
 * Returns one character for each byte. It avoids `TextDecoder`, whose "latin1" is windows-1252 and would change the
 * sort order.
 */
export function bytesToLatin1(bytes: Uint8Array): string {
  if (bytes.length <= ARGUMENTS_MAX) return Reflect.apply(String.fromCharCode, undefined, bytes) as string;
  let text = "";
  for (let start = 0; start < bytes.length; start += ARGUMENTS_MAX) {
    text += bytesToLatin1(bytes.subarray(start, start + ARGUMENTS_MAX));
  }
  return text;
}

export function latin1ToBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index += 1) bytes[index] = text.charCodeAt(index);
  return bytes;
}
