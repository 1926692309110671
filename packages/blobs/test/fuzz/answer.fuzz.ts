import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../src/limits.ts";
import { GroupRanges } from "../../src/tree/group-ranges.ts";
import {
  decodeAnswer,
  encodeParts,
  encodeRefusal,
  SLICE_HEAD_BYTES,
  writeSliceHead,
  type AnswerFrame,
} from "../../src/transfer/wire.ts";

function sliceOf(byteLength: number, contentBytes: number): Uint8Array {
  const frame = new Uint8Array(SLICE_HEAD_BYTES + contentBytes);
  writeSliceHead(frame, byteLength);
  return frame;
}

export const target = defineTarget<AnswerFrame>({
  name: "blobs/answer",
  decodes: "a frame of the answer to a request for groups",
  covers: ["decodeAnswer"],
  frameBytesMax: 65_536,
  amplification: { times: 40, reason: "a refusal becomes an error with a stack" },
  seeds: () => [
    sliceOf(100, 100),
    encodeRefusal(new AspenError("not_found", "no such blob")),
    encodeParts(999_999, GroupRanges.of({ start: 3, end: 9 }, { start: 60, end: 62 })),
  ],
  decode: throwing(decodeAnswer, DecodeError),
  check: (answer) => {
    if (answer.kind === "refusal") return;
    if (answer.byteLength > limits.blobBytesMax) throw new Error("a blob larger than any");
    if (answer.kind === "parts" && answer.parts.rangeCount > limits.rangesMax) throw new Error("too many parts");
  },
  canaries: [
    {
      name: "any size",
      file: "packages/blobs/src/transfer/wire.ts",
      find: "if (claimed > limits.blobBytesMax) throw",
      replace: "if (claimed > 2n ** 63n) throw",
    },
  ],
});
