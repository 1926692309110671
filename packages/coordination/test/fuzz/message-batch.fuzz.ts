import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { decodeMessageBatch, encodeMessageBatch } from "../../src/topics/message-batch.ts";

export const target = defineTarget<Iterable<Uint8Array>>({
  name: "coordination/message-batch",
  decodes: "the messages of one write to a topic",
  covers: ["decodeMessageBatch"],
  frameBytesMax: 256 * 1_024,
  seeds: () =>
    [[], [0], [1, 0, 300]].map((sizes) => encodeMessageBatch(sizes.map((size) => new Uint8Array(size).fill(7)))),
  decode: throwing(decodeMessageBatch, AspenError),
  encode: { form: "canonical", write: encodeMessageBatch },
  canaries: [
    {
      name: "a message that was cut off is delivered",
      file: "packages/coordination/src/topics/message-batch.ts",
      find: "at === batch.length",
      replace: "at >= batch.length",
    },
  ],
});
