/** The signatures about which implementations of Ed25519 disagree, each with the verdict that it has by its construction. */
import { ed25519, ED25519_TORSION_SUBGROUP } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, concatBytes, hexToBytes, numberToBytesLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";

export interface SignatureVector {
  readonly name: string;
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
  readonly isValid: boolean;
}

const { Point } = ed25519;
const { BASE, ZERO, Fn, Fp } = Point;
const SECRET = 0x1234_5678_9abc_def0n ** 3n;
const NONCE = 0x0fed_cba9_8765_4321n ** 3n;
const TORSION = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex));

const bytesOf = (number: bigint): Uint8Array => numberToBytesLE(number, 32);
const challengeOf = (...pieces: Uint8Array[]): bigint => Fn.create(bytesToNumberLE(sha512(concatBytes(...pieces))));

/** Points with a part of small order. They satisfy the equation times 8, but only some satisfy the equation itself. */
export function mixedOrderVectors(): SignatureVector[] {
  const [key, nonce] = [BASE.multiply(SECRET), BASE.multiply(NONCE)];
  return TORSION.flatMap((inKey, keyIndex) =>
    TORSION.map((inNonce, nonceIndex) => {
      const [publicKey, commitment] = [key.add(inKey).toBytes(), nonce.add(inNonce).toBytes()];
      const message = Uint8Array.of(keyIndex, nonceIndex);
      const challenge = challengeOf(commitment, publicKey, message);
      const signature = concatBytes(commitment, bytesOf(Fn.create(NONCE + challenge * SECRET)));
      const isValid = inNonce.add(inKey.multiplyUnsafe(challenge % 8n)).is0();
      return { name: `mixed order ${keyIndex}, ${nonceIndex}`, publicKey, message, signature, isValid };
    }),
  );
}

export function malformedVectors(): SignatureVector[] {
  const [seed, message] = [bytesOf(SECRET), Uint8Array.of(1, 2, 3)];
  const signature = ed25519.sign(message, seed);
  const valid = { name: "valid", publicKey: ed25519.getPublicKey(seed), message, signature, isValid: true };
  const withResponse = (change: (response: bigint) => bigint): Uint8Array =>
    concatBytes(signature.subarray(0, 32), bytesOf(change(bytesToNumberLE(signature.subarray(32)))));
  const changes = [
    { name: "another message", message: Uint8Array.of(1, 2) },
    { name: "S plus the order", signature: withResponse((response) => response + Fn.ORDER) },
    { name: "S with its top bit", signature: withResponse((response) => response + 2n ** 255n) },
    { name: "S is 0", signature: withResponse(() => 0n) },
    { name: "R is no point", signature: concatBytes(bytesOf(2n), signature.subarray(32)) },
    { name: "no signature", signature: new Uint8Array(0) },
    { name: "a byte less", signature: signature.subarray(0, 63) },
    { name: "a byte more", signature: concatBytes(signature, Uint8Array.of(0)) },
    { name: "the key is no point", publicKey: bytesOf(2n) },
    { name: "the key is not canonical", publicKey: bytesOf(Fp.ORDER + 3n) },
  ];
  return [valid, ...changes.map((change) => ({ ...valid, ...change, isValid: false }))];
}

/** They all satisfy the equation. Some runtimes accept them, and others do not. */
export function smallOrderVectors(): SignatureVector[] {
  const coordinates = [...new Set(TORSION.map(({ y }) => y)), Fp.ORDER, Fp.ORDER + 1n];
  const smallKeys = coordinates.flatMap((y) => [bytesOf(y), bytesOf(y + 2n ** 255n)]);
  const commitment = BASE.multiply(NONCE).toBytes();
  const ofSmallKeys = smallKeys.map((publicKey, index) => ({
    name: `small key ${index}`,
    publicKey,
    message: messageWhere((message) => challengeOf(commitment, publicKey, message) % 8n === 0n),
    signature: concatBytes(commitment, bytesOf(NONCE)),
    isValid: false,
  }));
  const ofSmallNonces = ED25519_TORSION_SUBGROUP.map((hex, index) => {
    const [small, point] = [hexToBytes(hex), TORSION[index] ?? ZERO];
    const publicKey = BASE.multiply(SECRET).subtract(point).toBytes();
    const message = messageWhere((each) => challengeOf(small, publicKey, each) % 8n === 1n);
    const signature = concatBytes(small, bytesOf(Fn.create(challengeOf(small, publicKey, message) * SECRET)));
    return { name: `small R ${index}`, publicKey, message, signature, isValid: false };
  });
  return [...ofSmallKeys, ...ofSmallNonces];
}

function messageWhere(isWanted: (message: Uint8Array) => boolean): Uint8Array {
  for (let number = 0n; ; number += 1n) if (isWanted(bytesOf(number))) return bytesOf(number);
}
