import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import {
  ADMISSION_BYTES_MAX,
  decodeAdmissionAnswer,
  encodeAdmissionAnswer,
  type AdmissionAnswer,
} from "../../src/admission/admission-message.ts";
import { protocolLimits } from "../../src/index.ts";

const nonce = new Uint8Array(protocolLimits.nonceBytes).fill(7);
const proof = new Uint8Array(protocolLimits.proofBytes).fill(9);

export const target = defineTarget<AdmissionAnswer>({
  name: "protocol/admission-answer",
  decodes: "answers of the admission protocol",
  covers: ["decodeAdmissionAnswer"],
  frameBytesMax: ADMISSION_BYTES_MAX,
  seeds: () => [
    encodeAdmissionAnswer({ kind: "challenge", nonce, proofs: [proof] }),
    encodeAdmissionAnswer({ kind: "challenge", nonce, proofs: [proof, nonce] }),
    encodeAdmissionAnswer({ kind: "prove", node: { nodeId: 3, clusterId: "c1" } }),
    encodeAdmissionAnswer({ kind: "prove", node: { nodeId: 1, clusterId: undefined } }),
    encodeAdmissionAnswer({ kind: "identify", clusterId: "c1", foundingId: "f1" }),
    encodeAdmissionAnswer({ kind: "proveTicket", proofs: [proof, nonce] }),
  ],
  decode: throwing(decodeAdmissionAnswer, DecodeError),
  encode: { form: "canonical", write: encodeAdmissionAnswer },
  canaries: [
    {
      name: "cells after an answer",
      file: "packages/protocol/src/admission/admission-message.ts",
      find: "  row.end();\n  return answer;",
      replace: "  return answer;",
    },
    {
      name: "a loop without end",
      file: "packages/protocol/src/admission/admission-message.ts",
      find: '  return { row, kind: row.integer("kind", CHALLENGE, PROVE_TICKET) };',
      replace: `  const kind = row.integer("kind", CHALLENGE, PROVE_TICKET);
  while (kind === CHALLENGE && row.remaining === 1) continue;
  return { row, kind };`,
    },
  ],
});
