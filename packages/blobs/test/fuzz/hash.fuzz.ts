import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { blobCid, parseBlobCid, parseBlobHash, type BlobReference } from "../../src/hash/blob-hash.ts";

const reference: BlobReference = { hash: "0123456789abcdef".repeat(4), format: "raw" };
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

export const target = defineTarget<BlobReference>({
  name: "blobs/hash",
  decodes: "a hash or a CID that a user has typed",
  covers: ["parseBlobHash", "parseBlobCid"],
  frameBytesMax: 256,
  amplification: { times: 400, reason: "the decoder of CIDs keeps text, bytes and digest of an input of few bytes" },
  seeds: () => [
    bytesOf(reference.hash),
    bytesOf(blobCid(reference)),
    bytesOf(blobCid({ ...reference, format: "sequence" })),
  ],
  decode: throwing((bytes) => {
    const text = textOf(bytes);
    return text.length === 64 ? { hash: parseBlobHash(text), format: "raw" } : parseBlobCid(text);
  }, AspenError),
  encode: { form: "normal", write: (value) => bytesOf(blobCid(value)) },
  canaries: [
    {
      name: "any digit",
      file: "packages/blobs/src/hash/blob-hash.ts",
      find: "/^[0-9a-f]+$/",
      replace: "/^[0-9a-z]+$/",
    },
  ],
});
