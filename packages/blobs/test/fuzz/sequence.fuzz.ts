import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeSequence, encodeSequence } from "../../src/collections/hash-sequence.ts";

export const target = defineTarget<string[]>({
  name: "blobs/sequence",
  decodes: "the hashes of a sequence, which may come from a peer",
  covers: ["decodeSequence"],
  frameBytesMax: 65_536,
  amplification: { times: 16, reason: "a hash of 32 bytes becomes a string of 64 digits" },
  seeds: () => [encodeSequence([]), encodeSequence(["0f".repeat(32), "a5".repeat(32)])],
  decode: throwing(decodeSequence, AspenError),
  encode: { form: "canonical", write: encodeSequence },
  canaries: [
    {
      name: "half a hash at the end",
      file: "packages/blobs/src/collections/hash-sequence.ts",
      find: "bytes.byteLength % HASH_BYTES !== 0",
      replace: "bytes.byteLength % (HASH_BYTES / 2) !== 0",
    },
  ],
});
