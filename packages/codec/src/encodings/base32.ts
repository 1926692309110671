/** Base32 of RFC 4648 section 6, in lower case and without padding. Every byte sequence has exactly one text. */
import { base32 } from "multiformats/bases/base32";

export function encodeBase32(bytes: Uint8Array): string {
  return base32.baseEncode(bytes);
}

/** `undefined` for text that `encodeBase32` does not write: another alphabet, or spare bits at the end. */
export function decodeBase32(text: string): Uint8Array | undefined {
  // The library also accepts upper case and padding.
  if (/[^a-z2-7]/.test(text)) return undefined;
  try {
    return base32.baseDecode(text);
  } catch {
    return undefined;
  }
}
