import { base32 } from "multiformats/bases/base32";
import { base36 } from "multiformats/bases/base36";
import { base58btc } from "multiformats/bases/base58";
import { CID } from "multiformats/cid";
import { create as createDigest } from "multiformats/hashes/digest";
import { expect, test } from "vitest";
import { blobCid, hashBytes, parseBlobCid, parseBlobHash } from "../src/hash/blob-hash.ts";

const HASH = "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262";
const BLAKE3 = 0x1e;

test.each([
  ["raw", 0x55],
  ["sequence", 0x80],
] as const)("a CID of the format %s is the one of multiformats, in each of its bases", (format, code) => {
  const cid = CID.createV1(code, createDigest(BLAKE3, hashBytes(HASH)));
  expect(blobCid({ hash: HASH, format })).toBe(cid.toString());
  for (const text of [cid.toString(), cid.toString(base36), cid.toString(base58btc)]) {
    expect(parseBlobCid(text)).toEqual({ hash: HASH, format });
    expect(parseBlobHash(text)).toBe(HASH);
  }
});

test.each([
  ["another format", CID.createV1(0x70, createDigest(BLAKE3, hashBytes(HASH))).toString()],
  ["another hash function", CID.createV1(0x55, createDigest(0x12, hashBytes(HASH))).toString()],
  ["a shorter hash", CID.createV1(0x55, createDigest(BLAKE3, hashBytes(HASH.slice(2)))).toString()],
  ["version 0", CID.createV0(createDigest(0x12, hashBytes(HASH))).toString()],
  ["a byte after the hash", base32.encode(hashBytes(`01551e20${HASH}00`))],
  ["no digits", "b"],
  ["a character outside of its base", `z${"ā".repeat(48)}`],
])("a CID with %s is rejected", (_, text) => {
  expect(() => parseBlobCid(text)).toThrow("not the CID of a blob");
});

test.each([{ hash: HASH }, { hash: HASH.slice(2), format: "raw" }])("%j has no CID", (reference) => {
  expect(() => blobCid(reference as never)).toThrow("a CID needs a hash of 64 digits");
});
