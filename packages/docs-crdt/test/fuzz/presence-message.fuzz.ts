import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import {
  decodePresenceMessage,
  encodePresenceMessage,
  type PresenceMessage,
} from "../../src/presence/presence-message.ts";
import { authorKey, documentKey, sampleGrant } from "../sample-documents.ts";

const proof = { author: authorKey.id, grants: [sampleGrant], signature: new Uint8Array(64).fill(5) };
const reports = [{ key: "text", client: 7, clock: 1, state: "{}" }];

export const target = defineTarget<PresenceMessage>({
  name: "docs-crdt/presence-message",
  decodes: "a message of a peer about awareness",
  covers: ["decodePresenceMessage"],
  frameBytesMax: limits.presenceMessageBytesMax,
  seeds: () => [encodePresenceMessage({ document: documentKey.id, proof, isFirst: true, reports })],
  decode: throwing(decodePresenceMessage, DecodeError),
  encode: { form: "canonical", write: encodePresenceMessage },
  check: (message) => {
    if (message.proof.signature.byteLength !== 64) throw new Error("a signature has 64 bytes");
  },
  canaries: [
    {
      name: "a signature of any length",
      file: "packages/docs-crdt/src/presence/presence-message.ts",
      find: 'row.fixedBytes("signature", SIGNATURE_BYTES)',
      replace: 'row.bytes("signature", 128)',
    },
  ],
});
