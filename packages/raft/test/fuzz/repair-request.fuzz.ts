import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { decodeRepairRequest, encodeRepairRequest } from "../../src/wire/snapshot-codec.ts";

export const target = defineTarget<number>({
  name: "raft/repair-request",
  decodes: "the entry that a snapshot for a damaged member must include",
  covers: ["decodeRepairRequest"],
  frameBytesMax: 1_024,
  seeds: () => [encodeRepairRequest(9), encodeRepairRequest(70_000)],
  values: fc.maxSafeNat(),
  decode: throwing(decodeRepairRequest, DecodeError),
  encode: { form: "canonical", write: encodeRepairRequest },
  canaries: [
    {
      name: "cells after a request",
      file: "packages/raft/src/wire/snapshot-codec.ts",
      find: "  row.end();\n  return indexMin;",
      replace: "  return indexMin;",
    },
  ],
});
