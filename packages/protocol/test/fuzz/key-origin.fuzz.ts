import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import { decodeKeyOrigin, encodeKeyOrigin } from "../../src/documents/key-origin.ts";
import { keyId } from "../values/document-values.ts";

export const target = defineTarget<string>({
  name: "protocol/key-origin",
  decodes: "the document that a key was imported from, in the replicated state",
  covers: ["decodeKeyOrigin"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => [encodeKeyOrigin("ab".repeat(32))],
  values: keyId,
  decode: throwing(decodeKeyOrigin, DecodeError),
  encode: { form: "canonical", write: encodeKeyOrigin },
  canaries: [
    {
      name: "cells after an origin",
      file: "packages/protocol/src/documents/key-origin.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
