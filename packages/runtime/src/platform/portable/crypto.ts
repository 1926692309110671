/** The functions of `crypto/crypto.ts` in plain JavaScript. */
import { hkdf } from "@noble/hashes/hkdf.js";
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 as nobleSha256 } from "@noble/hashes/sha2.js";
import { shake128 as nobleShake128 } from "@noble/hashes/sha3.js";
import type { KeyObject } from "../../crypto/key-object.ts";
import type { Sha256 } from "../../crypto/primitives.ts";
import { assert } from "../../errors/assert.ts";
import { textToBytes } from "./bytes.ts";

export { equalBytes as equalSecrets } from "@noble/curves/utils.js";
export { ed25519Signer, ed25519Verifier } from "./ed25519.ts";
export { ed25519BackgroundVerifier } from "./web-crypto.ts";

/** The limit of one call of `getRandomValues`. */
const RANDOM_BYTES_MAX = 65_536;
const WORD_VALUES = 2 ** 32;

const secretKeys = /* @__PURE__ */ new WeakMap<KeyObject, Uint8Array>();

export function sha256(data: Uint8Array | string): Uint8Array {
  return nobleSha256(typeof data === "string" ? textToBytes(data) : data);
}

export function createSha256(state = nobleSha256.create()): Sha256 {
  const hash: Sha256 = {
    update: (bytes) => {
      state.update(bytes);
      return hash;
    },
    digest: () => state.digest(),
    copy: () => createSha256(state.clone()),
  };
  return hash;
}

export function shake128(bytes: Uint8Array, byteLength: number): Uint8Array {
  return nobleShake128(bytes, { dkLen: byteLength });
}

export function createSecretKey(bytes: Uint8Array): KeyObject {
  const key = { type: "secret" } as KeyObject;
  secretKeys.set(key, new Uint8Array(bytes));
  return key;
}

export function hmacSha256(key: KeyObject | Uint8Array, message: Uint8Array): Uint8Array {
  const bytes = key instanceof Uint8Array ? key : secretKeys.get(key);
  assert(bytes !== undefined, "a secret key was made by createSecretKey");
  return hmac(nobleSha256, bytes, message);
}

export function hkdfSha256(secret: Uint8Array, salt: Uint8Array, info: Uint8Array, byteLength: number): Uint8Array {
  return hkdf(nobleSha256, secret, salt, info, byteLength);
}

export function randomBytes(byteLength: number): Uint8Array {
  const bytes = new Uint8Array(byteLength);
  for (let start = 0; start < byteLength; start += RANDOM_BYTES_MAX) {
    crypto.getRandomValues(bytes.subarray(start, start + RANDOM_BYTES_MAX));
  }
  return bytes;
}

export function randomBelow(bound: number): number {
  assert(Number.isInteger(bound) && bound >= 1 && bound <= WORD_VALUES, "a bound is an integer from 1 to 2^32");
  // Random words from the last whole multiple of the bound upwards are drawn again, because they would favor small
  // results.
  const end = WORD_VALUES - (WORD_VALUES % bound);
  for (;;) {
    const [word = 0] = crypto.getRandomValues(new Uint32Array(1));
    if (word < end) return word % bound;
  }
}
