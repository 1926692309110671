import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, hexToBytes } from "@aspenjs/runtime/internal";

/** A public Ed25519 key in 64 hexadecimal digits. */
export type KeyId = string;

export const KEY_BYTES = 32;

export function keyBytes(id: KeyId): Uint8Array {
  return hexToBytes(id);
}

export function keyText(bytes: Uint8Array): KeyId {
  return bytesToHex(bytes);
}

export function isKeyId(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** @throws AspenError `invalid_request` */
export function assertKeyId(text: string): void {
  if (typeof text !== "string" || !isKeyId(text)) {
    throw new AspenError("invalid_request", "the id of an author has 64 hexadecimal digits");
  }
}
