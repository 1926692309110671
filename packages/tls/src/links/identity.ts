/**
 * Ed25519 identities in libp2p's format. OpenSSL makes and reads the keys, because a client that dials over TLS needs
 * no other part of libp2p.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { peerIdOfPublicKey } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { checkBytes } from "../arguments/call-checks.ts";

/** The key with which a peer authenticates itself, and the peer id that follows from it. */
export interface Identity {
  /** An Ed25519 private key in libp2p's protobuf form. Store it in a file that only its owner may read. */
  readonly privateKey: Uint8Array;
  readonly peerId: PeerId;
}

/** An identity whose private key has been parsed and checked, with the key in the forms that signing needs. */
export interface IdentityKey extends Identity {
  readonly key: KeyObject;
  readonly publicKey: Uint8Array;
}

/**
 * The first bytes of a private key in libp2p's protobuf form: its type and length. The seed and the public key follow.
 */
const HEAD = Buffer.from("08011240", "hex");
/** These bytes and a seed of 32 bytes make an Ed25519 private key in the format PKCS #8 (RFC 8410). */
const PKCS8_HEAD = Buffer.from("302e020100300506032b657004220420", "hex");
const SEED_BYTES = 32;
const PRIVATE_KEY_BYTES = HEAD.byteLength + 2 * SEED_BYTES;

/** Creates a new key with its peer id. Store the key to keep the same peer id after a restart. */
export function generateIdentity(): Promise<Identity> {
  const { privateKey, peerId } = generateIdentityKey();
  return Promise.resolve({ privateKey, peerId });
}

export function generateIdentityKey(): IdentityKey {
  const { privateKey: key } = generateKeyPairSync("ed25519");
  const { d = "", x = "" } = key.export({ format: "jwk" });
  const publicKey = Uint8Array.from(Buffer.from(x, "base64url"));
  const privateKey = Uint8Array.from(Buffer.concat([HEAD, Buffer.from(d, "base64url"), publicKey]));
  return { privateKey, key, publicKey, peerId: peerIdOfPublicKey(publicKey) };
}

/** The identity of a stored private key. Throws `corrupt` for bytes that are not an Ed25519 key. */
export function readIdentity(privateKey: Uint8Array): Identity {
  checkBytes(privateKey, "privateKey");
  // `Buffer.from` keeps the methods of a `Buffer`, such as `toString("hex")`, for a caller who has passed one.
  const copy = Buffer.isBuffer(privateKey) ? Buffer.from(privateKey) : Uint8Array.from(privateKey);
  return { privateKey: copy, peerId: readPrivateKey(privateKey).peerId };
}

export function readPrivateKey(privateKey: Uint8Array): IdentityKey {
  const bytes = Buffer.from(privateKey);
  if (bytes.byteLength !== PRIVATE_KEY_BYTES || !bytes.subarray(0, HEAD.byteLength).equals(HEAD)) {
    throw new AspenError("corrupt", "not an Ed25519 private key");
  }
  const seed = bytes.subarray(HEAD.byteLength, -SEED_BYTES);
  const x = bytes.subarray(-SEED_BYTES).toString("base64url");
  // Only the seed (the 32 secret bytes) is passed to Node.js, and not the stored public key `x`. With a damaged `x`,
  // Node.js would throw a `TypeError` before the check below could report `corrupt`.
  const key = createPrivateKey({ format: "der", type: "pkcs8", key: Buffer.concat([PKCS8_HEAD, seed]) });
  // If the stored public key does not belong to the seed, no peer would accept this identity's signatures.
  if (createPublicKey(key).export({ format: "jwk" }).x !== x) {
    throw new AspenError("corrupt", "the private key does not match its public key");
  }
  const publicKey = Uint8Array.from(bytes.subarray(-SEED_BYTES));
  // The key is copied, because libp2p may load much later, when the caller has wiped its bytes.
  return { privateKey: Uint8Array.from(bytes), key, publicKey, peerId: peerIdOfPublicKey(publicKey) };
}
