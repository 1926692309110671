import { defineTarget, optional } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { decodeIdentityProof, encodeIdentityProof, type IdentityProof } from "../../src/websocket/identity-proof.ts";

const bytesOf = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });

export const target = defineTarget<IdentityProof>({
  name: "transport/identity-proof",
  decodes: "the key and signature in a node's Noise handshake",
  covers: ["decodeIdentityProof"],
  frameBytesMax: 256,
  seeds: () => [encodeIdentityProof({ publicKey: new Uint8Array(32).fill(1), signature: new Uint8Array(64).fill(2) })],
  values: fc.record({ publicKey: bytesOf(32), signature: bytesOf(64) }, { noNullPrototype: true }),
  decode: optional(decodeIdentityProof),
  encode: { form: "normal", write: encodeIdentityProof },
  canaries: [
    {
      name: "a signature that is cut short",
      file: "packages/transport/src/websocket/identity-proof.ts",
      find: "  if (payload.byteLength < signatureAt + SIGNATURE_BYTES) return undefined;\n",
      replace: "",
    },
  ],
});
