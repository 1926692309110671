import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../src/limits.ts";
import { decodeQuestion, encodeQuestion, type PeerQuestion } from "../../src/transfer/peer-questions.ts";

const hash = "0123456789abcdef".repeat(4);

export const target = defineTarget<PeerQuestion>({
  name: "blobs/question",
  decodes: "what a peer asks about blobs",
  covers: ["decodeQuestion"],
  frameBytesMax: limits.requestBytesMax,
  amplification: { times: 16, reason: "a hash of 32 bytes becomes a string of 64 digits" },
  seeds: () => [
    encodeQuestion({ kind: "status", hashes: [hash, hash] }),
    encodeQuestion({ kind: "doubt", hash }),
    encodeQuestion({ kind: "push", reference: { hash, format: "sequence" } }),
  ],
  decode: throwing(decodeQuestion, AspenError),
  encode: { form: "canonical", write: encodeQuestion },
  canaries: [
    {
      name: "trailing cells",
      file: "packages/blobs/src/transfer/peer-questions.ts",
      find: "row.end();",
      replace: "",
    },
  ],
});
