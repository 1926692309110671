import { DecodeError, encodeRow } from "@aspenjs/codec";
import { SigningKey } from "@aspenjs/protocol";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { describe, expect, test } from "vitest";
import { limits } from "../limits.ts";
import {
  claimedAuthor,
  decodeAnnouncement,
  encodeAnnouncement,
  isAuthentic,
  signAnnouncement,
} from "./announcement.ts";

const CLUSTER = "c1";
const identity = await generateIdentity();
const key = SigningKey.fromIdentity(identity.privateKey);
const statement = { sequence: 7, expiresAtWallMs: 1_700_000_000_000, addresses: ["/ip4/10.0.0.1/tcp/7600"] };

describe("an announcement", () => {
  test("decodes to what was signed, with the transport's peer id for the same key (DA2)", async () => {
    for (let round = 0; round < 50; round += 1) {
      const { privateKey, peerId } = await generateIdentity();
      const bytes = signAnnouncement(statement, SigningKey.fromIdentity(privateKey), CLUSTER);
      const announcement = decodeAnnouncement(bytes);
      expect(announcement).toMatchObject({ ...statement, peerId });
      expect(claimedAuthor(bytes)).toBe(peerId);
      expect(isAuthentic(announcement, CLUSTER)).toBe(true);
    }
  });

  test("is not authentic with a changed cell, in another cluster, or with a signature for another purpose (DA1)", async () => {
    const announcement = decodeAnnouncement(signAnnouncement(statement, key, CLUSTER));
    const other = SigningKey.fromIdentity((await generateIdentity()).privateKey);
    const { sequence, expiresAtWallMs, addresses } = statement;
    const withoutPurpose = key.sign(encodeRow([1, CLUSTER, key.publicKey, sequence, expiresAtWallMs, addresses]));
    for (const forged of [
      { ...announcement, sequence: 8 },
      { ...announcement, expiresAtWallMs: announcement.expiresAtWallMs + 1 },
      { ...announcement, addresses: ["/ip4/10.0.0.2/tcp/7600"] },
      { ...announcement, addresses: [] },
      { ...announcement, publicKey: other.publicKey },
      { ...announcement, signature: withoutPurpose },
      { ...announcement, signature: new Uint8Array(64) },
      { ...announcement, publicKey: new Uint8Array(32).fill(255) },
    ]) {
      expect(isAuthentic(forged, CLUSTER)).toBe(false);
    }
    expect(isAuthentic(announcement, "c2")).toBe(false);
  });

  test("has room for the most and longest addresses of a node, and refuses more and longer ones (DA3)", () => {
    const long = `/dns/${"x".repeat(limits.addressBytesMax - 5)}`;
    const addresses = Array.from({ length: limits.addressesMax }, () => long);
    const most = { sequence: Number.MAX_SAFE_INTEGER, expiresAtWallMs: Number.MAX_SAFE_INTEGER, addresses };
    const bytes = signAnnouncement(most, key, CLUSTER);
    expect(bytes.byteLength).toBeLessThanOrEqual(limits.announcementBytesMax);
    const announcement = decodeAnnouncement(bytes);
    expect(announcement.addresses).toEqual(addresses);
    for (const wrong of [[...addresses, long], [`${long}x`], ["/ip4/10.0.0.1 /tcp/1"], ["10.0.0.1"], [""]]) {
      expect(() => decodeAnnouncement(encodeAnnouncement({ ...announcement, addresses: wrong }))).toThrow(DecodeError);
    }
  });
});

test("a private key that does not match its public key is refused", async () => {
  const { privateKey } = await generateIdentity();
  const mixed = Uint8Array.from([...identity.privateKey.subarray(0, 36), ...privateKey.subarray(36)]);
  for (const wrong of [mixed, identity.privateKey.subarray(1), new Uint8Array(68), new Uint8Array(0)]) {
    expect(() => SigningKey.fromIdentity(wrong)).toThrow(expect.objectContaining({ code: "corrupt" }));
  }
});
