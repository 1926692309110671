import { bytesToHex, hexToBytes } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { keyPairOf, NoiseInitiator } from "./noise.ts";

/** `Noise_XX_25519_ChaChaPoly_SHA256` of the public test vectors of Cacophony. Each message is a payload and its ciphertext. */
const PROLOGUE = "4a6f686e2047616c74";
const STATIC_KEY = "e61ef9919cde45dd5f82166404bd08e38bceb5dfdfded0a34c8df7ed542214d1";
const EPHEMERAL_KEY = "893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a";
const RESPONDER_KEY = "4a3acbfdb163dec651dfa3194dece676d437029c62a408b4c5ea9114246e4893";
const MESSAGES = [
  [
    "4c756477696720766f6e204d69736573",
    "ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c79444c756477696720766f6e204d69736573",
  ],
  [
    "4d757272617920526f746862617264",
    "95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f14480884381cbad1f276e038c48378ffce2b65285e08d6b68aaa3629a5a8639392490e5b9bd5269c2f1e4f488ed8831161f19b7815528f8982ffe09be9b5c412f8a0db50f8814c7194e83f23dbd8d162c9326ad",
  ],
  [
    "462e20412e20486179656b",
    "c7195ffacac1307ff99046f219750fc47693e23c3cb08b89c2af808b444850a80ae475b9df0f169ae80a89be0865b57f58c9fea0d4ec82a286427402f113e4b6ae769a1d95941d49b25030",
  ],
  ["4361726c204d656e676572", "96763ed773f8e47bb3712f0e29b3060ffc956ffc146cee53d5e1df"],
  ["4a65616e2d426170746973746520536179", "3e40f15f6f3a46ae446b253bf8b1d9ffb6ed9b174d272328ff91a7e2e5c79c07f5"],
  [
    "457567656e2042f6686d20766f6e2042617765726b",
    "eb3f3515110702e047a6c9da4478b6ead94873c11c0f2d710ddb3f09fce024b3a58502ae3f",
  ],
] as const;

const bytes = (hex: string): Uint8Array => new Uint8Array(hexToBytes(hex) ?? []);
const hex = (value: Uint8Array | undefined): string | undefined => value && bytesToHex(value);
const [STATIC, EPHEMERAL] = [keyPairOf(bytes(STATIC_KEY)), keyPairOf(bytes(EPHEMERAL_KEY))];

function begin(): NoiseInitiator {
  const initiator = new NoiseInitiator(STATIC, EPHEMERAL, bytes(PROLOGUE));
  expect(hex(initiator.writeFirst(bytes(MESSAGES[0][0])))).toBe(MESSAGES[0][1]);
  return initiator;
}

test("the handshake and both ciphers match the published vector", () => {
  const initiator = begin();
  const second = initiator.readSecond(bytes(MESSAGES[1][1]));
  expect(hex(second?.payload)).toBe(MESSAGES[1][0]);
  expect(hex(second?.staticKey)).toBe(hex(keyPairOf(bytes(RESPONDER_KEY)).publicKey));
  const { message, outgoing, incoming } = initiator.writeThird(bytes(MESSAGES[2][0]));
  expect(hex(message)).toBe(MESSAGES[2][1]);
  expect(hex(incoming.decrypt(bytes(MESSAGES[3][1])))).toBe(MESSAGES[3][0]);
  expect(hex(outgoing.encrypt(bytes(MESSAGES[4][0])))).toBe(MESSAGES[4][1]);
  expect(hex(incoming.decrypt(bytes(MESSAGES[5][1])))).toBe(MESSAGES[5][0]);
  expect(incoming.decrypt(bytes(MESSAGES[5][1])), "TW2: a repeated message").toBeUndefined();
});

test("a second message is refused if it was changed or cut, or has a key of low order", () => {
  const second = bytes(MESSAGES[1][1]);
  const changed = [0, 40, 70, 85, 110].map((at) => second.with(at, (second[at] ?? 0) ^ 1));
  const cut = [0, 31, 95, 110].map((length) => second.subarray(0, length));
  for (const message of [...changed, ...cut, second.slice().fill(0, 0, 32)]) {
    expect(begin().readSecond(message)).toBeUndefined();
  }
});
