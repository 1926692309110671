import { hexToBytes } from "@aspenjs/runtime/internal";

export { bytesToHex as encodeHex } from "@aspenjs/runtime/internal";

const HEX = /^(?:[0-9a-f]{2})*$/;

/** `undefined` for text that `encodeHex` does not write. */
export function decodeHex(text: string): Uint8Array | undefined {
  if (!HEX.test(text)) return undefined;
  return Uint8Array.from(hexToBytes(text));
}
