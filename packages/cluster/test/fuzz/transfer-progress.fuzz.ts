import { hash } from "node:crypto";
import { decodeRow } from "@aspenjs/codec";
import { defineTarget, optional } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import {
  decodeTransferProgress,
  encodeTransferProgress,
  type TransferProgress,
} from "../../src/content/documents/transfers/transfer-progress.ts";

const text = fc.string({ unit: "grapheme-ascii", maxLength: 20 });
const withChecksum = (row: Uint8Array) => new Uint8Array(Buffer.concat([hash("sha256", row, "buffer"), row]));

export const target = defineTarget<TransferProgress>({
  name: "cluster/transfer-progress",
  decodes: "how far keys were compared with documents, from the data directory",
  covers: ["decodeTransferProgress"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => [encodeTransferProgress({ settings: "a1", revision: 7, positions: new Map([["ab", 3]]) })],
  values: fc
    .tuple(text, fc.maxSafeNat(), fc.array(fc.tuple(text, fc.maxSafeNat()), { maxLength: 3 }))
    .map(([settings, revision, positions]) => ({ settings, revision, positions: new Map(positions) })),
  decode: optional(decodeTransferProgress),
  // A document may be named twice.
  encode: { form: "normal", write: encodeTransferProgress },
  inner: { open: (bytes) => bytes.subarray(32), close: withChecksum },
  repair: (given) => withChecksum(given.subarray(32)),
  check: (_progress, bytes) => {
    if (decodeRow(bytes.subarray(32), limits.valueBytesMax).remaining !== 4) throw new Error("the row has four cells");
  },
  canaries: [
    {
      name: "cells after the positions",
      file: "packages/codec/src/rows/try-decode.ts",
      find: "    row.end();\n",
      replace: "",
    },
  ],
});
