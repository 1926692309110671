/** Ed25519 keys of nodes, documents and authors, and their signatures. */
import { encodeRow, type Row } from "@aspenjs/codec";
import { peerIdOfPublicKey, PUBLIC_KEY_BYTES } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { bytesToHex, equalBytes, invalidArgument, isBytes } from "@aspenjs/runtime/internal";
import { ed25519Signer, ed25519Verifier, randomBytes, type Ed25519Signer } from "@aspenjs/runtime/internal/crypto";

export const SIGNATURE_BYTES = 64;
const SEED_BYTES = 32;

/**
 * The header of a private key in libp2p's protobuf form: the key type, and a length of 64 bytes (seed and public key).
 */
const IDENTITY_HEAD = Uint8Array.of(0x08, 0x01, 0x12, 0x40);
const IDENTITY_BYTES = IDENTITY_HEAD.byteLength + SEED_BYTES + PUBLIC_KEY_BYTES;

/** A private Ed25519 key. */
export class SigningKey {
  readonly publicKey: Uint8Array;
  /** The public key in hexadecimal digits, which is the id of a document or an author. */
  readonly id: string;
  /** The libp2p peer id of a node with this key. */
  readonly peerId: PeerId;
  readonly #seed: Uint8Array;
  readonly #signer: Ed25519Signer;

  /** @throws AspenError `corrupt` unless the seed has 32 bytes */
  constructor(seed: Uint8Array) {
    if (!isBytes(seed)) throw invalidArgument("seed", "a Uint8Array", seed);
    if (seed.byteLength !== SEED_BYTES) throw new AspenError("corrupt", "the seed of an Ed25519 key has 32 bytes");
    this.#seed = new Uint8Array(seed);
    this.#signer = ed25519Signer(this.#seed);
    this.publicKey = this.#signer.publicKey;
    this.id = bytesToHex(this.publicKey);
    this.peerId = peerIdOfPublicKey(this.publicKey);
  }

  /** The key for 32 random bytes. @throws AspenError `corrupt` for any other length */
  static fromSeed(seed: Uint8Array): SigningKey {
    return new SigningKey(seed);
  }

  /**
   * Generates a key.
   * @param random makes the key reproducible in tests; by default, the system's secure source is used
   */
  static generate(random?: Pick<Random, "bytes">): SigningKey {
    if (random !== undefined && typeof random?.bytes !== "function") {
      throw invalidArgument("random", "a Random", random);
    }
    return new SigningKey(random?.bytes(SEED_BYTES) ?? randomBytes(SEED_BYTES));
  }

  /**
   * @param identity the private key in libp2p's protobuf form, such as `Identity.privateKey` of the transport
   * @throws AspenError `corrupt`
   */
  static fromIdentity(identity: Uint8Array): SigningKey {
    if (!isBytes(identity)) throw invalidArgument("identity", "a Uint8Array", identity);
    const bytes = new Uint8Array(identity);
    if (
      bytes.byteLength !== IDENTITY_BYTES ||
      !equalBytes(bytes.subarray(0, IDENTITY_HEAD.byteLength), IDENTITY_HEAD)
    ) {
      throw new AspenError("corrupt", "not an Ed25519 private key");
    }
    const key = new SigningKey(bytes.subarray(IDENTITY_HEAD.byteLength, -PUBLIC_KEY_BYTES));
    // If the stored public key did not match the seed, no peer would accept the signatures of this key.
    if (equalBytes(bytes.subarray(-PUBLIC_KEY_BYTES), key.publicKey)) return key;
    throw new AspenError("corrupt", "the private key does not match its public key");
  }

  /** The secret seed. It is a getter, so that logging or serializing the key does not show it. */
  get seed(): Uint8Array {
    return this.#seed.slice();
  }

  /** Signs bytes, or a row whose first cell says what is signed, so that the signature is valid for nothing else. */
  sign(statement: Uint8Array | Row): Uint8Array {
    if (isBytes(statement)) return this.#signer.sign(statement);
    if (!Array.isArray(statement)) throw invalidArgument("statement", "a Uint8Array or a row", statement);
    return this.#signer.sign(encodeRow(statement));
  }
}

/** Returns a function that checks signatures of this key. Keep it for several of them: importing the key is slow. */
export function verifierOf(publicKey: Uint8Array): (statement: Uint8Array, signature: Uint8Array) => boolean {
  return ed25519Verifier(publicKey);
}
