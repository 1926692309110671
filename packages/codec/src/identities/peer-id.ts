import type { PeerId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";

export const PUBLIC_KEY_BYTES = 32;

/**
 * The fixed first bytes of an Ed25519 peer id, in hex. The id is an identity multihash of 36 bytes, whose content is
 * the protobuf form of the public key.
 */
const PEER_ID_HEAD = "002408011220";
const BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
/**
 * The number of base58 digits in a peer id after its leading "1", which stands for the zero byte. It is constant,
 * because the id's first bytes are.
 */
const PEER_ID_DIGITS = 51;
/**
 * Each BigInt division yields 9 digits of base58, as many as a safe integer holds. With larger steps, a step takes ten
 * times longer.
 */
const DIGITS_PER_STEP = 9;
const STEP = 58n ** BigInt(DIGITS_PER_STEP);

/**
 * Returns the libp2p peer id of an Ed25519 key. The id contains the key, so an id can never be paired with a wrong key.
 */
export function peerIdOfPublicKey(publicKey: Uint8Array): PeerId {
  assert(publicKey.byteLength === PUBLIC_KEY_BYTES, "an Ed25519 public key has 32 bytes");
  const digitsOfKey = Array.from(publicKey, (byte) => byte.toString(16).padStart(2, "0")).join("");
  let rest = BigInt(`0x${PEER_ID_HEAD}${digitsOfKey}`);
  let text = "";
  while (rest > 0n) {
    let digits = Number(rest % STEP);
    rest /= STEP;
    for (let digit = 0; digit < DIGITS_PER_STEP; digit += 1) {
      text = `${BASE58[digits % BASE58.length]}${text}`;
      digits = Math.floor(digits / BASE58.length);
    }
  }
  return `1${text.slice(-PEER_ID_DIGITS)}`;
}

/** Extracts the public key from a peer id. Returns `undefined` for text that is not the peer id of an Ed25519 key. */
export function publicKeyOfPeerId(peerId: string): Uint8Array | undefined {
  let number = 0n;
  for (const digit of peerId.slice(-PEER_ID_DIGITS)) number = number * 58n + BigInt(BASE58.indexOf(digit));
  const key = Uint8Array.from({ length: PUBLIC_KEY_BYTES }, (_, at) => Number((number >> BigInt(8 * at)) & 0xffn));
  return peerIdOfPublicKey(key.reverse()) === peerId ? key : undefined;
}
