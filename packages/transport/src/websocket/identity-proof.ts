/**
 * The payload of libp2p's Noise handshake: a protobuf message in which a peer signs its Noise key with its identity key,
 * and names its stream multiplexers.
 */
import { peerIdOfPublicKey, PUBLIC_KEY_BYTES } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { equalBytes, joinBytes, textToBytes } from "@aspenjs/runtime/internal";
import { ed25519Signer, ed25519Verifier } from "@aspenjs/runtime/internal/crypto";
import { KEY_BYTES, keyPairOf, type KeyPair, type SecondMessage } from "./noise.ts";

const SEED_BYTES = 32;
const SIGNATURE_BYTES = 64;
/** The type and length of an Ed25519 private key in libp2p's form. The seed and the public key follow. */
const PRIVATE_KEY_HEAD = [0x08, 0x01, 0x12, 0x40];
/**
 * The protobuf bytes before the public key: the tag and length of field 1, then the type and length of an Ed25519 key.
 */
const KEY_HEAD = [0x0a, 0x24, 0x08, 0x01, 0x12, 0x20];
/** The protobuf bytes before the signature: the tag and length of field 2. */
const SIGNATURE_HEAD = [0x12, 0x40];
/**
 * The protobuf bytes before the multiplexer's name, which is field 2 within field 4 (the extensions). Naming Yamux in
 * the handshake saves the round trip that would select it.
 */
const MULTIPLEXER_HEAD = [0x22, 0x0e, 0x12, 0x0c];
const MULTIPLEXER = "/yamux/1.0.0";

export interface IdentityProof {
  readonly publicKey: Uint8Array;
  readonly signature: Uint8Array;
}

/** An endpoint's peer id, its static Noise keys, and the signed payload that it sends in every handshake. */
export interface Credentials {
  readonly peerId: PeerId;
  readonly staticKeys: KeyPair;
  readonly payload: Uint8Array;
}

/**
 * Creates new Noise keys and signs them with the identity key, or with a new one if none is given.
 * @throws AspenError `corrupt` if the private key is malformed
 */
export function createCredentials(privateKey: Uint8Array | undefined, random: Random): Credentials {
  const signer = privateKey === undefined ? ed25519Signer(random.bytes(SEED_BYTES)) : signerOf(privateKey);
  const { publicKey } = signer;
  const staticKeys = keyPairOf(random.bytes(KEY_BYTES));
  const payload = encodeIdentityProof({ publicKey, signature: signer.sign(signedBytesOf(staticKeys.publicKey)) });
  return { peerId: peerIdOfPublicKey(publicKey), staticKeys, payload };
}

/**
 * Returns the id of the peer that has signed this handshake's Noise key, or `undefined` if the signature is wrong
 * (TW1).
 */
export function provenPeerOf({ staticKey, payload }: SecondMessage): PeerId | undefined {
  const proof = decodeIdentityProof(payload);
  if (proof === undefined) return undefined;
  const isSigned = ed25519Verifier(proof.publicKey)(signedBytesOf(staticKey), proof.signature);
  return isSigned ? peerIdOfPublicKey(proof.publicKey) : undefined;
}

export function encodeIdentityProof({ publicKey, signature }: IdentityProof): Uint8Array {
  return joinBytes([
    Uint8Array.from(KEY_HEAD),
    publicKey,
    Uint8Array.from(SIGNATURE_HEAD),
    signature,
    Uint8Array.from(MULTIPLEXER_HEAD),
    textToBytes(MULTIPLEXER),
  ]);
}

/**
 * Every node has an Ed25519 key and writes its fields in the order of their numbers, so key and signature have fixed
 * places. The extensions after them are not read: a peer without Yamux ends the handshake itself.
 */
export function decodeIdentityProof(payload: Uint8Array): IdentityProof | undefined {
  const keyEnd = KEY_HEAD.length + PUBLIC_KEY_BYTES;
  const signatureAt = keyEnd + SIGNATURE_HEAD.length;
  if (payload.byteLength < signatureAt + SIGNATURE_BYTES) return undefined;
  if (!startsWith(payload, KEY_HEAD) || !startsWith(payload.subarray(keyEnd), SIGNATURE_HEAD)) return undefined;
  return {
    publicKey: payload.slice(KEY_HEAD.length, keyEnd),
    signature: payload.slice(signatureAt, signatureAt + SIGNATURE_BYTES),
  };
}

function signerOf(privateKey: Uint8Array): ReturnType<typeof ed25519Signer> {
  const seedEnd = PRIVATE_KEY_HEAD.length + SEED_BYTES;
  if (privateKey.byteLength !== seedEnd + PUBLIC_KEY_BYTES || !startsWith(privateKey, PRIVATE_KEY_HEAD)) {
    throw new AspenError("corrupt", "not an Ed25519 private key");
  }
  const signer = ed25519Signer(privateKey.subarray(PRIVATE_KEY_HEAD.length, seedEnd));
  if (equalBytes(signer.publicKey, privateKey.subarray(seedEnd))) return signer;
  throw new AspenError("corrupt", "the private key does not match its public key");
}

function signedBytesOf(staticKey: Uint8Array): Uint8Array {
  return joinBytes([textToBytes("noise-libp2p-static-key:"), staticKey]);
}

function startsWith(bytes: Uint8Array, head: readonly number[]): boolean {
  return head.every((byte, index) => bytes[index] === byte);
}
