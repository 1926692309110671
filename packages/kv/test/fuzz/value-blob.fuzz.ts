import { defineTarget, optional } from "@aspenjs/fuzz";
import type { ValueBlob } from "@aspenjs/ports";
import * as fc from "fast-check";
import { decodeValueBlob, encodeValueBlob } from "../../src/blobs/blob-reference.ts";
import { limits } from "../../src/limits.ts";

const hash = fc
  .uint8Array({ minLength: 32, maxLength: 32 })
  .map((bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(""));

export const target = defineTarget<ValueBlob>({
  name: "kv/value-blob",
  decodes: "a value that may be the reference to a blob",
  covers: ["decodeValueBlob"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => [
    ...[0, 1, 5_242_880].map((byteLength) => encodeValueBlob({ hash: "05".repeat(32), byteLength })),
    encodeValueBlob({ hash: "05".repeat(32), byteLength: 64, format: "sequence" }),
  ],
  values: fc.record({ hash, byteLength: fc.maxSafeNat() }, { noNullPrototype: true }),
  decode: optional(decodeValueBlob),
  encode: { form: "canonical", write: encodeValueBlob },
  canaries: [
    {
      name: "a size with zeros in front",
      file: "packages/kv/src/blobs/blob-reference.ts",
      find: "(0|[1-9][0-9]{0,15})",
      replace: "([0-9]{1,16})",
    },
  ],
});
