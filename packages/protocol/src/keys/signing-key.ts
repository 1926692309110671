/** Ed25519 keys of nodes, documents and authors, and their signatures. */
import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify, type KeyObject } from "node:crypto";
import { AspenError, type PeerId, type Random } from "@aspenjs/api";
import { encodeRow, type Row } from "@aspenjs/codec";
import { peerIdOfPublicKey, PUBLIC_KEY_BYTES } from "@aspenjs/codec/internal";

export const SIGNATURE_BYTES = 64;
const SEED_BYTES = 32;

/** libp2p's protobuf form of a private key: its type, then 64 bytes, which are seed and public key. */
const IDENTITY_HEAD = Buffer.from("08011240", "hex");
const IDENTITY_BYTES = IDENTITY_HEAD.byteLength + SEED_BYTES + PUBLIC_KEY_BYTES;
/** The constant beginnings of Ed25519 keys in DER (RFC 8410). */
const PRIVATE_KEY_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");
const PUBLIC_KEY_HEAD = Buffer.from("302a300506032b6570032100", "hex");

/** A private Ed25519 key. */
export class SigningKey {
  readonly publicKey: Uint8Array;
  /** The public key in hexadecimal digits, which is the id of a document or an author. */
  readonly id: string;
  /** The libp2p peer id of a node with this key. */
  readonly peerId: PeerId;
  readonly #seed: Uint8Array;
  readonly #key: KeyObject;

  /** @throws AspenError `corrupt` unless the seed has 32 bytes */
  constructor(seed: Uint8Array) {
    if (seed.byteLength !== SEED_BYTES) throw new AspenError("corrupt", "the seed of an Ed25519 key has 32 bytes");
    this.#seed = seed;
    this.#key = createPrivateKey({ key: Buffer.concat([PRIVATE_KEY_HEAD, seed]), format: "der", type: "pkcs8" });
    const publicKey = createPublicKey(this.#key).export({ format: "der", type: "spki" }).subarray(-PUBLIC_KEY_BYTES);
    this.publicKey = Uint8Array.from(publicKey);
    this.id = publicKey.toString("hex");
    this.peerId = peerIdOfPublicKey(publicKey);
  }

  /** The key for 32 random bytes. @throws AspenError `corrupt` for any other length */
  static fromSeed(seed: Uint8Array): SigningKey {
    return new SigningKey(seed);
  }

  /** A new key. @param random for tests and simulations; without it, the key is a secret */
  static generate(random?: Pick<Random, "bytes">): SigningKey {
    if (random !== undefined) return new SigningKey(random.bytes(SEED_BYTES));
    const { privateKey } = generateKeyPairSync("ed25519");
    return new SigningKey(privateKey.export({ format: "der", type: "pkcs8" }).subarray(-SEED_BYTES));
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
    const key = new SigningKey(bytes.subarray(IDENTITY_HEAD.byteLength, -PUBLIC_KEY_BYTES));
    // With another public key next to its seed, it would make signatures that no peer accepts.
    if (bytes.subarray(-PUBLIC_KEY_BYTES).equals(key.publicKey)) return key;
    throw new AspenError("corrupt", "the private key does not match its public key");
  }

  /** The secret. It is a getter, so that a key that is logged or serialized does not show it. */
  get seed(): Uint8Array {
    return this.#seed;
  }

  /** Signs bytes, or a row whose first cell says what is signed, so that the signature is valid for nothing else. */
  sign(statement: Uint8Array | Row): Uint8Array {
    return new Uint8Array(sign(null, statement instanceof Uint8Array ? statement : encodeRow(statement), this.#key));
  }
}

/** Returns a function that checks signatures of this key. Keep it for several of them: importing the key is slow. */
export function verifierOf(publicKey: Uint8Array): (statement: Uint8Array, signature: Uint8Array) => boolean {
  const key = createPublicKey({ key: Buffer.concat([PUBLIC_KEY_HEAD, publicKey]), format: "der", type: "spki" });
  return (statement, signature) => verify(null, statement, key, signature);
}
