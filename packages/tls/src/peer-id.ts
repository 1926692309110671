import { peerIdOfPublicKey as encodePeerId, PUBLIC_KEY_BYTES } from "@aspenjs/codec/internal";
import type { PeerId } from "@aspenjs/ports";
import { invalidArgument, isBytes } from "@aspenjs/runtime/internal";

/**
 * Returns the peer id of an Ed25519 public key, for a transport of your own that has authenticated the key.
 * @param publicKey the key's 32 bytes, which are the last 32 of its SPKI form
 */
export function peerIdOfPublicKey(publicKey: Uint8Array): PeerId {
  if (isBytes(publicKey) && publicKey.byteLength === PUBLIC_KEY_BYTES) return encodePeerId(publicKey);
  throw invalidArgument("publicKey", "a Uint8Array with the 32 bytes of an Ed25519 public key", publicKey);
}
