import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../src/limits.ts";
import { GroupRanges } from "../../src/tree/group-ranges.ts";
import {
  decodeResponse,
  encodeParts,
  encodeRefusal,
  SLICE_HEAD_BYTES,
  writeSliceHead,
  type ResponseFrame,
} from "../../src/transfer/wire.ts";

function sliceOf(byteLength: number, contentBytes: number): Uint8Array {
  const frame = new Uint8Array(SLICE_HEAD_BYTES + contentBytes);
  writeSliceHead(frame, byteLength);
  return frame;
}

export const target = defineTarget<ResponseFrame>({
  name: "blobs/response",
  decodes: "a frame of the response to a request for groups",
  covers: ["decodeResponse"],
  frameBytesMax: 65_536,
  amplification: { times: 40, reason: "a refusal becomes an error with a stack" },
  seeds: () => [
    sliceOf(100, 100),
    encodeRefusal(new AspenError("not_found", "no such blob")),
    encodeParts(999_999, GroupRanges.of({ start: 3, end: 9 }, { start: 60, end: 62 })),
  ],
  decode: throwing(decodeResponse, DecodeError),
  check: (response) => {
    if (response.kind === "refusal") return;
    if (response.byteLength > limits.blobBytesMax) throw new Error("a blob larger than any");
    if (response.kind === "parts" && response.parts.rangeCount > limits.rangesMax) throw new Error("too many parts");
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
