/**
 * What the Noise handshake of a page needs, for the other packages of Aspen. It shares the curve with `ed25519.ts`: an
 * import of noble in another package would put a second copy into the page.
 */
import { chacha20poly1305 as nobleChacha20poly1305 } from "@noble/ciphers/chacha.js";
import { x25519 as nobleX25519 } from "@noble/curves/ed25519.js";

export const x25519: {
  getPublicKey(secretKey: Uint8Array): Uint8Array;
  /** @throws Error for a public key of low order */
  getSharedSecret(secretKey: Uint8Array, publicKey: Uint8Array): Uint8Array;
} = nobleX25519;

export const chacha20poly1305: (
  key: Uint8Array,
  nonce: Uint8Array,
  associatedData: Uint8Array,
) => {
  encrypt(plaintext: Uint8Array): Uint8Array;
  /** @throws Error for a message that is not authentic */
  decrypt(ciphertext: Uint8Array): Uint8Array;
} = nobleChacha20poly1305;
