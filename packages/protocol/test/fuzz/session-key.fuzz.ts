import { defineTarget, throwing } from "@aspenjs/fuzz";
import { DecodeError } from "@aspenjs/codec";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import { decodeSessionKey, encodeSessionKey } from "../../src/tickets/session-key.ts";

const byteLength = protocolLimits.sessionKeyBytes;

export const target = defineTarget<Uint8Array>({
  name: "protocol/session-key",
  decodes: "the key of session numbers, as the replicated state keeps it",
  covers: ["decodeSessionKey"],
  frameBytesMax: byteLength + 8,
  seeds: () => [encodeSessionKey(new Uint8Array(byteLength))],
  values: fc.uint8Array({ minLength: byteLength, maxLength: byteLength }),
  decode: throwing(decodeSessionKey, DecodeError),
  encode: { form: "canonical", write: encodeSessionKey },
  canaries: [
    {
      name: "cells after the key",
      file: "packages/protocol/src/tickets/session-key.ts",
      find: "  row.end();\n  return key;",
      replace: "  return key;",
    },
  ],
});
