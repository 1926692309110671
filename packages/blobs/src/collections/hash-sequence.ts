import { AspenError } from "@aspenjs/runtime";
import { HASH_BYTES } from "../blake3/blake3.ts";
import { hashBytes, hashText, type BlobHash } from "../hash/blob-hash.ts";
import { limits } from "../limits.ts";

/** Encodes a hash sequence, which is a blob that consists of the hashes of its children, one after the other. */
export function encodeSequence(hashes: readonly BlobHash[]): Uint8Array {
  if (hashes.length > limits.childrenMax) {
    throw new AspenError("value_too_large", `${hashes.length} children exceed the maximum of ${limits.childrenMax}`);
  }
  const bytes = new Uint8Array(hashes.length * HASH_BYTES);
  hashes.forEach((hash, index) => bytes.set(hashBytes(hash), index * HASH_BYTES));
  return bytes;
}

/** @throws AspenError `corrupt` if the content is not a sequence */
export function decodeSequence(bytes: Uint8Array): BlobHash[] {
  if (bytes.byteLength % HASH_BYTES !== 0 || bytes.byteLength > limits.childrenMax * HASH_BYTES) {
    throw new AspenError("corrupt", `content of ${bytes.byteLength} bytes is not a sequence of hashes`);
  }
  return Array.from({ length: bytes.byteLength / HASH_BYTES }, (_, index) =>
    hashText(bytes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES)),
  );
}
