import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import {
  decodeBlobStreamRequest,
  encodeBlobStreamRequest,
  type BlobStreamRequest,
} from "../../src/blobs/blob-stream.ts";
import { protocolLimits } from "../../src/index.ts";
import { valueBlob } from "../values/message-values.ts";

const plain = { noNullPrototype: true } as const;
const HASH = "05".repeat(32);
const SEEDS: readonly BlobStreamRequest[] = [
  { kind: "read", blob: { hash: HASH, byteLength: 5_242_880 }, startGroup: 0, endGroup: 320 },
  { kind: "write", uploadId: new Uint8Array(16).fill(7), byteLength: 5_242_880, isDirectory: false },
  { kind: "write", uploadId: new Uint8Array(16).fill(7), byteLength: undefined, isDirectory: true },
];

export const target = defineTarget<BlobStreamRequest>({
  name: "protocol/blob-request",
  decodes: "what a client asks for when it opens a stream of content",
  covers: ["decodeBlobStreamRequest"],
  frameBytesMax: protocolLimits.blobRequestBytesMax,
  seeds: () => SEEDS.map(encodeBlobStreamRequest),
  values: fc.oneof(
    fc
      .tuple(valueBlob, fc.nat({ max: 1_000 }), fc.integer({ min: 1, max: 1_000 }))
      .map(([blob, startGroup, count]) => ({ kind: "read" as const, blob, startGroup, endGroup: startGroup + count })),
    fc.record(
      {
        kind: fc.constant("write" as const),
        uploadId: fc.uint8Array({ minLength: 16, maxLength: 16 }),
        isDirectory: fc.boolean(),
        byteLength: fc.option(fc.nat({ max: limits.blobBytesMax }), { nil: undefined }),
      },
      plain,
    ),
  ),
  decode: throwing(decodeBlobStreamRequest, DecodeError),
  encode: { form: "canonical", write: encodeBlobStreamRequest },
  canaries: [
    {
      name: "groups that end before they start",
      file: "packages/protocol/src/blobs/blob-stream.ts",
      find: 'row.integer("endGroup", startGroup + 1, GROUPS_MAX)',
      replace: 'row.integer("endGroup", 0, GROUPS_MAX)',
    },
  ],
});
