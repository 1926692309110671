import { defineTarget, optional } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import { decodeLargeValueMembers, encodeLargeValueMembers } from "../../src/blobs/large-value-members.ts";

export const target = defineTarget<readonly string[]>({
  name: "protocol/large-value-members",
  decodes: "the members that understand references to blobs, in the replicated state",
  covers: ["decodeLargeValueMembers"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => [[], ["peer-1", "peer-2"]].map(encodeLargeValueMembers),
  values: fc.array(fc.string({ unit: "grapheme-ascii", maxLength: 20 }), { maxLength: 4 }),
  decode: optional(decodeLargeValueMembers),
  encode: { form: "canonical", write: encodeLargeValueMembers },
  canaries: [
    {
      name: "cells after the members",
      file: "packages/codec/src/rows/try-decode.ts",
      find: "    row.end();\n",
      replace: "",
    },
  ],
});
