import type { PeerId } from "@aspenjs/ports";
import { assert, concatBytes } from "@aspenjs/runtime/internal";
import { base58btc } from "multiformats/bases/base58";

export const PUBLIC_KEY_BYTES = 32;

/**
 * The fixed first bytes of an Ed25519 peer id. The id is an identity multihash of 36 bytes, whose content is the
 * protobuf form of the public key.
 */
const PEER_ID_HEAD = /* @__PURE__ */ Uint8Array.of(0x00, 0x24, 0x08, 0x01, 0x12, 0x20);
/** An id has 52 digits of base58, because its first bytes are fixed. */
const PEER_ID = /^1[2-9A-HJ-NP-Za-km-z][1-9A-HJ-NP-Za-km-z]{50}$/;

/**
 * Returns the libp2p peer id of an Ed25519 key. The id contains the key, so an id can never be paired with a wrong key.
 */
export function peerIdOfPublicKey(publicKey: Uint8Array): PeerId {
  assert(publicKey.byteLength === PUBLIC_KEY_BYTES, "an Ed25519 public key has 32 bytes");
  return base58btc.baseEncode(concatBytes([PEER_ID_HEAD, publicKey]));
}

/** Extracts the public key from a peer id. Returns `undefined` for text that is not the peer id of an Ed25519 key. */
export function publicKeyOfPeerId(peerId: string): Uint8Array | undefined {
  if (!PEER_ID.test(peerId)) return undefined;
  const key = base58btc.baseDecode(peerId).slice(-PUBLIC_KEY_BYTES);
  return peerIdOfPublicKey(key) === peerId ? key : undefined;
}
