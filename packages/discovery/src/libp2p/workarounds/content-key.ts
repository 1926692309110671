/**
 * `KadDHT` sends the multihash of a CID, and its peers read that as a CID of version 0, which only SHA-256 has. They refuse
 * all other hashes. In the DHT of a cluster, the digest alone names the content, so it can be called SHA-256.
 */
import { CID } from "multiformats/cid";
import { create as createDigest } from "multiformats/hashes/digest";

const RAW_CODE = 0x55;
const SHA_256_CODE = 0x12;

/** @throws Error for text that is no CID */
export function contentKeyOf(cid: string): CID {
  return CID.createV1(RAW_CODE, createDigest(SHA_256_CODE, CID.parse(cid).multihash.digest));
}
