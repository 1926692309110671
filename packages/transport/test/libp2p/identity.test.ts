import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from "@libp2p/crypto/keys";
import { expect, test } from "vitest";
import { generateIdentity, readIdentity } from "@aspenjs/tls/internal/system";

test("identities are those of libp2p", async () => {
  const key = await generateKeyPair("Ed25519");
  expect(readIdentity(privateKeyToProtobuf(key)).peerId).toBe(key.publicKey.toString());
  const { privateKey, peerId } = await generateIdentity();
  expect(privateKeyFromProtobuf(privateKey).publicKey.toString()).toBe(peerId);
});

test("a private key paired with the public key of another one is corrupt", async () => {
  const [{ privateKey }, other] = await Promise.all([generateIdentity(), generateIdentity()]);
  const mixed = Uint8Array.from([...privateKey.subarray(0, -32), ...other.privateKey.subarray(-32)]);
  expect(() => readIdentity(mixed)).toThrow("does not match");
});
