/**
 * Works around `KadDHT` sending only the multihash of a CID, which its peers read as a CID of version 0. That version
 * exists only for SHA-256, so they refuse all other hashes. In a cluster's DHT the digest alone identifies the content,
 * so any digest can be labelled as SHA-256.
 */
import { CID } from "multiformats/cid";
import { create as createDigest } from "multiformats/hashes/digest";

const RAW_CODE = 0x55;
const SHA_256_CODE = 0x12;

/**
 * Returns the DHT key for a CID: its digest, labelled as SHA-256.
 * @throws Error for text that is not a CID
 */
export function contentKeyOf(cid: string): CID {
  return CID.createV1(RAW_CODE, createDigest(SHA_256_CODE, CID.parse(cid).multihash.digest));
}
