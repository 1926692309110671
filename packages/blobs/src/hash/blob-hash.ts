import { AspenError } from "@aspenjs/api";
import { assert, bytesToHex, hexToBytes } from "@aspenjs/runtime/internal";
import { base32 } from "multiformats/bases/base32";
import { CID } from "multiformats/cid";
import { create as createDigest } from "multiformats/hashes/digest";
import { HASH_BYTES } from "../blake3/blake3.ts";

/** The BLAKE3 hash of content: 64 lower-case hexadecimal digits, as `b3sum` prints them. */
export type BlobHash = string;

/** `sequence`: the content is a list of hashes, which are protected and fetched with it. */
export const BLOB_FORMATS = ["raw", "sequence"] as const;
/** Whether a blob is plain content, or a collection that keeps other blobs from being collected. */
export type BlobFormat = (typeof BLOB_FORMATS)[number];

/** What tags, tickets and protections name. */
export interface BlobReference {
  readonly hash: BlobHash;
  readonly format: BlobFormat;
}

const BLAKE3_CODE = 0x1e;
const FORMAT_CODES = { raw: 0x55, sequence: 0x80 } as const;
const HEX_DIGITS = 2 * HASH_BYTES;
const BASE32_DIGITS = 52;

export function hashText(bytes: Uint8Array): BlobHash {
  assert(bytes.byteLength === HASH_BYTES, "a hash has 32 bytes");
  return bytesToHex(bytes);
}

export function hashBytes(hash: BlobHash): Uint8Array {
  return new Uint8Array(hexToBytes(hash));
}

/**
 * Reads a hash as people write it: hexadecimal, base32 without padding, or a CID.
 * @throws AspenError `invalid_request`
 */
export function parseBlobHash(text: string): BlobHash {
  const lower = text.toLowerCase();
  if (text.length === HEX_DIGITS && /^[0-9a-f]+$/.test(lower)) return lower;
  if (text.length === BASE32_DIGITS) {
    const bytes = decodeBase32(lower);
    if (bytes?.byteLength === HASH_BYTES) return hashText(bytes);
  }
  const reference = decodeCid(text);
  if (reference !== undefined) return reference.hash;
  throw new AspenError("invalid_request", "not the hash of a blob: expected 64 hexadecimal digits, or a CID");
}

/** A CID of version 1, by which other content-addressed systems name the same content. */
export function blobCid({ hash, format }: BlobReference): string {
  return CID.createV1(FORMAT_CODES[format], createDigest(BLAKE3_CODE, hashBytes(hash))).toString();
}

/**
 * Reads the hash out of a content identifier (CID), as {@link blobCid} writes it.
 * @throws AspenError `invalid_request`
 */
export function parseBlobCid(text: string): BlobReference {
  const reference = decodeCid(text);
  if (reference !== undefined) return reference;
  throw new AspenError("invalid_request", "not the CID of a blob: expected raw content or a sequence under BLAKE3");
}

function decodeCid(text: string): BlobReference | undefined {
  try {
    const { code, multihash } = CID.parse(text);
    const format = BLOB_FORMATS.find((candidate) => FORMAT_CODES[candidate] === code);
    if (format === undefined || multihash.code !== BLAKE3_CODE || multihash.size !== HASH_BYTES) return undefined;
    return { hash: hashText(multihash.digest), format };
  } catch {
    return undefined;
  }
}

function decodeBase32(text: string): Uint8Array | undefined {
  try {
    return base32.baseDecode(text);
  } catch {
    return undefined;
  }
}
