import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import { decodeSegment, encodeSegment, type UpdateSegment } from "../../src/snapshots/update-segment.ts";

export const target = defineTarget<UpdateSegment>({
  name: "docs-crdt/update-segment",
  decodes: "a part of an update of Yjs",
  covers: ["decodeSegment"],
  frameBytesMax: limits.inlineBytesMax,
  seeds: () => [encodeSegment({ part: 1, partCount: 3, bytes: Buffer.from("update") })],
  decode: throwing(decodeSegment, DecodeError),
  encode: { form: "canonical", write: encodeSegment },
  check: ({ part, partCount }) => {
    if (part >= partCount) throw new Error("a part is one of its update");
  },
  canaries: [
    {
      name: "a part after the last one",
      file: "packages/docs-crdt/src/snapshots/update-segment.ts",
      find: 'row.integer("partCount", part + 1, partCount)',
      replace: 'row.integer("partCount", 0, partCount)',
    },
  ],
});
