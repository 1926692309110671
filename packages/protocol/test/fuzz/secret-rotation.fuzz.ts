import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { protocolLimits, type SecretRotation } from "../../src/index.ts";
import { decodeSecretRotation, encodeSecretRotation } from "../../src/secrets/secret-rotation.ts";
import { secretRotation } from "../values/message-values.ts";

const current = "00".repeat(16);
const next = "01".repeat(16);

export const target = defineTarget<SecretRotation>({
  name: "protocol/secret-rotation",
  decodes: "the rotation of the cluster secret, as the replicated state keeps it",
  covers: ["decodeSecretRotation", "readSecretRotationStatus"],
  frameBytesMax: protocolLimits.secretRotationBytesMax,
  seeds: () => [
    encodeSecretRotation({ phase: "settled", current, retired: [next] }),
    encodeSecretRotation({ phase: "offered", current, retired: [], next, holders: [] }),
    encodeSecretRotation({ phase: "shared", current, retired: [], next, holders: [1, 3] }),
  ],
  values: secretRotation,
  decode: throwing(decodeSecretRotation, DecodeError),
  encode: { form: "canonical", write: encodeSecretRotation },
  canaries: [
    {
      name: "nodes in any order",
      file: "packages/protocol/src/secrets/secret-rotation.ts",
      find: "if (!isStrictlyAscending(nodeIds)) throw",
      replace: "if (nodeIds.length < 0) throw",
    },
    {
      name: "cells after a settled secret",
      file: "packages/protocol/src/secrets/secret-rotation.ts",
      find: "  row.end();\n  return rotation;",
      replace: "  return rotation;",
    },
  ],
});
