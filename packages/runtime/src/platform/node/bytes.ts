/** The functions of `collections/bytes.ts` on Node.js, Bun and Deno. */

const viewOf = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

export const compareBytes = (left: Uint8Array, right: Uint8Array): number => Buffer.compare(left, right);
export const joinBytes = (pieces: readonly Uint8Array[]): Uint8Array => Buffer.concat(pieces);
export const bytesToHex = (bytes: Uint8Array): string => viewOf(bytes).toString("hex");
export const hexToBytes = (hex: string): Uint8Array => Buffer.from(hex, "hex");
export const bytesToBase64Url = (bytes: Uint8Array): string => viewOf(bytes).toString("base64url");
export const base64UrlToBytes = (text: string): Uint8Array => Buffer.from(text, "base64url");
export const textToBytes = (text: string): Uint8Array => Buffer.from(text);
export const bytesToText = (bytes: Uint8Array): string => viewOf(bytes).toString();
export const textByteLength = (text: string): number => Buffer.byteLength(text);
export const bytesToLatin1 = (bytes: Uint8Array): string => viewOf(bytes).toString("latin1");
export const latin1ToBytes = (text: string): Uint8Array => Buffer.from(text, "latin1");
