/**
 * Cryptography with the same results on every platform. On Node.js a hash is a `Buffer`, whose `slice` does not copy,
 * so never use that.
 */
import * as platform from "#platform/crypto";
import { assert } from "../errors/assert.ts";
import type { KeyObject } from "./key-object.ts";
import type { Ed25519BackgroundVerifier, Ed25519Signer, Ed25519Verifier, Sha256 } from "./primitives.ts";
import { startsWithSmallOrder } from "./small-order.ts";

const ED25519_KEY_BYTES = 32;

/** Text is hashed in UTF-8. */
export function sha256(data: Uint8Array | string): Uint8Array {
  return platform.sha256(data);
}

export function createSha256(): Sha256 {
  return platform.createSha256();
}

/** Returns `byteLength` bytes of SHAKE128. The result does not share its buffer with other arrays. */
export function shake128(bytes: Uint8Array, byteLength: number): Uint8Array {
  return platform.shake128(bytes, byteLength);
}

export function createSecretKey(bytes: Uint8Array): KeyObject {
  return platform.createSecretKey(bytes);
}

export function hmacSha256(key: KeyObject | Uint8Array, message: Uint8Array): Uint8Array {
  return platform.hmacSha256(key, message);
}

/** Derives a key with HKDF-SHA256 (RFC 5869). */
export function hkdfSha256(secret: Uint8Array, salt: Uint8Array, info: Uint8Array, byteLength: number): Uint8Array {
  return platform.hkdfSha256(secret, salt, info, byteLength);
}

/** Compares two secrets in constant time: the running time depends only on their lengths. */
export function equalSecrets(left: Uint8Array, right: Uint8Array): boolean {
  return left.byteLength === right.byteLength && platform.equalSecrets(left, right);
}

/**
 * Returns secure random bytes, for keys that must stay secret even in a test. All other code uses the injected
 * `Random`.
 */
export function randomBytes(byteLength: number): Uint8Array {
  return platform.randomBytes(byteLength);
}

export function ed25519Signer(seed: Uint8Array): Ed25519Signer {
  assert(seed.byteLength === ED25519_KEY_BYTES, "the seed of an Ed25519 key has 32 bytes");
  return platform.ed25519Signer(seed);
}

/**
 * Returns a function that checks signatures of this key. Reuse it, because preparing a key is slow. All platforms
 * accept exactly the same signatures, because replicas of a document that disagree about one would never converge.
 */
export function ed25519Verifier(publicKey: Uint8Array): Ed25519Verifier {
  assert(publicKey.byteLength === ED25519_KEY_BYTES, "a public Ed25519 key has 32 bytes");
  // Ed25519 has a few weak public keys, the "points of small order", for which anyone can forge a signature. They are
  // rejected here, because some runtimes accept them, and all nodes must agree on which signatures are valid.
  if (startsWithSmallOrder(publicKey)) return () => false;
  const verify = platform.ed25519Verifier(publicKey);
  return (message, signature) => !startsWithSmallOrder(signature) && verify(message, signature);
}

/**
 * Creates a verifier that checks signatures without blocking a browser's main thread. It is `undefined` on platforms
 * where `ed25519Verifier` is native code and fast enough.
 */
export const ed25519BackgroundVerifier: ((publicKey: Uint8Array) => Ed25519BackgroundVerifier) | undefined =
  platform.ed25519BackgroundVerifier === undefined ? undefined : backgroundVerifierOf;

function backgroundVerifierOf(publicKey: Uint8Array): Ed25519BackgroundVerifier {
  const verify = startsWithSmallOrder(publicKey) ? undefined : platform.ed25519BackgroundVerifier?.(publicKey);
  return async (message, signature) =>
    verify !== undefined && !startsWithSmallOrder(signature) && (await verify(message, signature));
}
