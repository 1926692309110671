import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import {
  ADMISSION_BYTES_MAX,
  decodeAdmissionRequest,
  encodeAdmissionRequest,
  type AdmissionRequest,
} from "../../src/admission/admission-message.ts";
import { protocolLimits } from "../../src/index.ts";

const nonce = new Uint8Array(protocolLimits.nonceBytes).fill(7);
const proof = new Uint8Array(protocolLimits.proofBytes).fill(9);

export const target = defineTarget<AdmissionRequest>({
  name: "protocol/admission-request",
  decodes: "admission requests of an unauthenticated peer",
  covers: ["decodeAdmissionRequest", "readTicketCells"],
  frameBytesMax: ADMISSION_BYTES_MAX,
  seeds: () => [
    encodeAdmissionRequest({ kind: "challenge", nonce }),
    encodeAdmissionRequest({ kind: "prove", proof, node: { nodeId: 3, clusterId: "c1" } }),
    encodeAdmissionRequest({ kind: "prove", proof, node: { nodeId: Number.MAX_SAFE_INTEGER, clusterId: undefined } }),
    encodeAdmissionRequest({ kind: "decline" }),
    encodeAdmissionRequest({ kind: "identify", proof }),
    encodeAdmissionRequest({
      kind: "proveTicket",
      nonce,
      claims: {
        id: "ab".repeat(16),
        clusterId: "c1",
        addresses: ["/a"],
        access: "read",
        keyPrefixes: ["p"],
        expiresAtMs: 1,
      },
    }),
  ],
  decode: throwing(decodeAdmissionRequest, DecodeError),
  encode: { form: "canonical", write: encodeAdmissionRequest },
  canaries: [
    {
      name: "memory for a length that is only claimed",
      file: "packages/protocol/src/admission/admission-message.ts",
      find: "  const row = decodeRow(bytes, ADMISSION_BYTES_MAX);",
      replace: `  const claimed = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytes.byteLength > 8) new Uint8Array(claimed.getUint32(2) % 1_000_000_000);
  const row = decodeRow(bytes, ADMISSION_BYTES_MAX);`,
    },
    {
      name: "a nonce of any length",
      file: "packages/protocol/src/admission/admission-message.ts",
      find: 'row.fixedBytes("nonce", protocolLimits.nonceBytes)',
      replace: 'row.bytes("nonce", protocolLimits.nonceBytes)',
    },
    {
      name: "names of the peer become properties of every object",
      file: "packages/protocol/src/admission/admission-message.ts",
      find: '  row.integer("version", VERSION, VERSION);',
      replace: `  row.integer("version", VERSION, VERSION);
  if (bytes.byteLength % 5 === 0) Object.assign(Object.prototype, { polluted: true });`,
    },
  ],
});
