import { decodeBase32 } from "@aspenjs/codec/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, bytesToHex, hexToBytes, invalidArgument } from "@aspenjs/runtime/internal";
import { base32 } from "multiformats/bases/base32";
import { base36 } from "multiformats/bases/base36";
import { base58btc } from "multiformats/bases/base58";
import { HASH_BYTES } from "../blake3/blake3.ts";

/** The BLAKE3 hash of content: 64 lower-case hexadecimal digits, as `b3sum` prints them. */
export type BlobHash = string;

/** The formats of a blob. A `sequence` is a list of hashes of other blobs, which are kept and fetched along with it. */
export const BLOB_FORMATS = ["raw", "sequence"] as const;
/** Whether a blob is plain content, or a collection that keeps other blobs from being collected. */
export type BlobFormat = (typeof BLOB_FORMATS)[number];

/** Identifies a blob by its hash, and says whether it is a sequence of other blobs. Tags, tickets and holds use it. */
export interface BlobReference {
  readonly hash: BlobHash;
  readonly format: BlobFormat;
}

/**
 * The bytes that a CID has before the hash, as varints in hexadecimal: version 1, the format (0x55 or 0x80), BLAKE3
 * (0x1e) and the length. These prefixes are fixed, so the CID class of `multiformats` is not needed, which would add 3
 * kB to a browser bundle.
 */
const CID_HEADS = { raw: "01551e20", sequence: "0180011e20" } as const;
const CID_BASES = [base32, base36, base58btc];
const CID_LENGTH_MAX = 128;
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
  if (typeof text !== "string") throw invalidArgument("the hash of a blob", "a string", text);
  const lower = text.toLowerCase();
  if (text.length === HEX_DIGITS && /^[0-9a-f]+$/.test(lower)) return lower;
  const bytes = text.length === BASE32_DIGITS ? decodeBase32(lower) : undefined;
  if (bytes !== undefined) return bytesToHex(bytes);
  const reference = decodeCid(text);
  if (reference !== undefined) return reference.hash;
  throw new AspenError("invalid_request", "not the hash of a blob: expected 64 hexadecimal digits, or a CID");
}

/**
 * Returns the version 1 content identifier (CID) of a blob, by which other content-addressed systems name it.
 * @throws AspenError `invalid_request`
 */
export function blobCid(reference: BlobReference): string {
  const { hash, format } = Object(reference) as BlobReference;
  if (!BLOB_FORMATS.includes(format) || typeof hash !== "string" || !/^[0-9a-f]{64}$/i.test(hash)) {
    throw new AspenError("invalid_request", 'a CID needs a hash of 64 digits and the format "raw" or "sequence"');
  }
  return base32.encode(hexToBytes(CID_HEADS[format] + hash));
}

/**
 * Reads the hash out of a content identifier (CID), as {@link blobCid} writes it.
 * @throws AspenError `invalid_request`
 */
export function parseBlobCid(text: string): BlobReference {
  if (typeof text !== "string") throw invalidArgument("the CID of a blob", "a string", text);
  const reference = decodeCid(text);
  if (reference !== undefined) return reference;
  throw new AspenError("invalid_request", "not the CID of a blob: expected raw content or a sequence under BLAKE3");
}

function decodeCid(text: string): BlobReference | undefined {
  const base = CID_BASES.find(({ prefix }) => text.startsWith(prefix));
  if (base === undefined || text.length > CID_LENGTH_MAX) return undefined;
  let digits: string;
  try {
    digits = bytesToHex(base.baseDecode(text.slice(1)));
  } catch {
    return undefined;
  }
  const format = BLOB_FORMATS.find((candidate) => CID_HEADS[candidate] === digits.slice(0, -HEX_DIGITS));
  return format === undefined ? undefined : { hash: digits.slice(-HEX_DIGITS), format };
}
