import { expect, test } from "vitest";
import { generateIdentityKey } from "./links/identity.ts";
import { peerIdOfPublicKey } from "./peer-id.ts";

test("the peer id of a public key is the id of its identity", () => {
  const { publicKey, peerId } = generateIdentityKey();
  expect(peerIdOfPublicKey(publicKey)).toBe(peerId);
});

test("a key in SPKI form, whose first 12 bytes are no part of the key, is refused", () => {
  expect(() => peerIdOfPublicKey(new Uint8Array(44))).toThrow(expect.objectContaining({ code: "invalid_request" }));
});
