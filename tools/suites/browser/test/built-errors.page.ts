import { decodeLogCommand, encodeLogCommand } from "@aspenjs/protocol/internal";
import { chacha20poly1305 } from "@aspenjs/runtime/internal/noise";

function encodeExpiry(leaseIds: readonly number[]): Uint8Array {
  return encodeLogCommand({ logTimeMs: 1, action: { kind: "expireLeases", leaseIds } });
}

export function failAssertion(): void {
  encodeExpiry([2, 1]);
}

export function decodeMalformed(): void {
  // The last byte is the second lease id.
  decodeLogCommand(encodeExpiry([2, 3]).with(-1, 1));
}

export function decryptForgery(): void {
  chacha20poly1305(new Uint8Array(32), new Uint8Array(12), new Uint8Array(0)).decrypt(new Uint8Array(16));
}
