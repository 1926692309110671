/** The Ed25519 key of a node's identity, its signatures, and the libp2p peer id that follows from it. */
import { createPrivateKey, createPublicKey, sign, verify, type KeyObject } from "node:crypto";
import { AspenError, type PeerId } from "@aspenjs/api";
import { peerIdOfPublicKey } from "@aspenjs/codec";

export const PUBLIC_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;
const SEED_BYTES = 32;

/** libp2p's protobuf form of a private key: its type, then 64 bytes, which are seed and public key. */
const IDENTITY_HEAD = Buffer.from("08011240", "hex");
const IDENTITY_BYTES = IDENTITY_HEAD.byteLength + SEED_BYTES + PUBLIC_KEY_BYTES;
/** The constant beginnings of Ed25519 keys in DER (RFC 8410). */
const PRIVATE_KEY_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");
const PUBLIC_KEY_HEAD = Buffer.from("302a300506032b6570032100", "hex");

export class SigningKey {
  readonly peerId: PeerId;
  readonly publicKey: Uint8Array;
  readonly #key: KeyObject;

  private constructor(key: KeyObject, publicKey: Uint8Array) {
    this.#key = key;
    this.publicKey = publicKey;
    this.peerId = peerIdOfPublicKey(publicKey);
  }

  /** The key for 32 random bytes. @throws AspenError `corrupt` for any other length */
  static fromSeed(seed: Uint8Array): SigningKey {
    if (seed.byteLength !== SEED_BYTES) throw new AspenError("corrupt", "the seed of an Ed25519 key has 32 bytes");
    const der = Buffer.concat([PRIVATE_KEY_HEAD, seed]);
    const key = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
    const publicKey = createPublicKey(key).export({ format: "der", type: "spki" }).subarray(PUBLIC_KEY_HEAD.byteLength);
    return new SigningKey(key, Uint8Array.from(publicKey));
  }

  /**
   * @param identity the private key in libp2p's protobuf form, such as `Identity.privateKey` of the transport
   * @throws AspenError `corrupt`
   */
  static fromIdentity(identity: Uint8Array): SigningKey {
    const bytes = Buffer.from(identity);
    if (bytes.byteLength !== IDENTITY_BYTES || !bytes.subarray(0, IDENTITY_HEAD.byteLength).equals(IDENTITY_HEAD)) {
      throw new AspenError("corrupt", "not an Ed25519 private key");
    }
    const key = SigningKey.fromSeed(bytes.subarray(IDENTITY_HEAD.byteLength, -PUBLIC_KEY_BYTES));
    // With another public key next to its seed, it would make signatures that no peer accepts.
    if (bytes.subarray(-PUBLIC_KEY_BYTES).equals(key.publicKey)) return key;
    throw new AspenError("corrupt", "the private key does not match its public key");
  }

  sign(statement: Uint8Array): Uint8Array {
    return new Uint8Array(sign(null, statement, this.#key));
  }
}

export function isSignedBy(publicKey: Uint8Array, statement: Uint8Array, signature: Uint8Array): boolean {
  const key = createPublicKey({ key: Buffer.concat([PUBLIC_KEY_HEAD, publicKey]), format: "der", type: "spki" });
  return verify(null, statement, key, signature);
}
