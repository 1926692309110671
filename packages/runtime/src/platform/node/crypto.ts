/** The functions of `crypto/crypto.ts` on Node.js, Bun and Deno. */
import * as native from "node:crypto";
import type { KeyObject } from "../../crypto/key-object.ts";
import type { Ed25519BackgroundVerifier, Ed25519Signer, Ed25519Verifier, Sha256 } from "../../crypto/primitives.ts";

/** The constant beginnings of Ed25519 keys in DER (RFC 8410). */
const PRIVATE_KEY_HEAD = "302e020100300506032b657004220420";
const PUBLIC_KEY_HEAD = "302a300506032b6570032100";

export const sha256 = (data: Uint8Array | string): Uint8Array => native.hash("sha256", data, "buffer");
export const createSha256 = (): Sha256 => native.createHash("sha256");
export const createSecretKey = (bytes: Uint8Array): KeyObject => native.createSecretKey(bytes);
export const equalSecrets = (left: Uint8Array, right: Uint8Array): boolean => native.timingSafeEqual(left, right);
export const randomBytes = (byteLength: number): Uint8Array => new Uint8Array(native.randomBytes(byteLength));
export const randomBelow = (bound: number): number => native.randomInt(bound);

export function shake128(bytes: Uint8Array, byteLength: number): Uint8Array {
  return native.createHash("shake128", { outputLength: byteLength }).update(bytes).digest();
}

export function hmacSha256(key: KeyObject | Uint8Array, message: Uint8Array): Uint8Array {
  return new Uint8Array(native.createHmac("sha256", key).update(message).digest());
}

export function hkdfSha256(secret: Uint8Array, salt: Uint8Array, info: Uint8Array, byteLength: number): Uint8Array {
  return new Uint8Array(native.hkdfSync("sha256", secret, salt, info, byteLength));
}

export function ed25519Signer(seed: Uint8Array): Ed25519Signer {
  const key = native.createPrivateKey({ key: inDer(PRIVATE_KEY_HEAD, seed), format: "der", type: "pkcs8" });
  const publicKey = native.createPublicKey(key).export({ format: "der", type: "spki" });
  return {
    publicKey: new Uint8Array(publicKey.subarray(PUBLIC_KEY_HEAD.length / 2)),
    sign: (message) => new Uint8Array(native.sign(null, message, key)),
  };
}

export function ed25519Verifier(publicKey: Uint8Array): Ed25519Verifier {
  try {
    const key = native.createPublicKey({ key: inDer(PUBLIC_KEY_HEAD, publicKey), format: "der", type: "spki" });
    return (message, signature) => native.verify(null, message, key, signature);
  } catch {
    // Deno refuses to import bytes that are not on the curve. The others import them, and refuse every signature.
    return () => false;
  }
}

export const ed25519BackgroundVerifier: ((publicKey: Uint8Array) => Ed25519BackgroundVerifier) | undefined = undefined;

function inDer(head: string, key: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(head, "hex"), key]);
}
