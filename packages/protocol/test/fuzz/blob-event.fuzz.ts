import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import {
  decodeBlobStreamEvent,
  encodeBlobStreamEvent,
  markSliceEvent,
  SLICE_EVENT_HEAD_BYTES,
  type BlobStreamEvent,
} from "../../src/blobs/blob-stream.ts";
import { protocolLimits } from "../../src/index.ts";
import { valueBlob } from "../values/message-values.ts";

export const target = defineTarget<BlobStreamEvent>({
  name: "protocol/blob-event",
  decodes: "what a node sends on a stream of content",
  covers: ["decodeBlobStreamEvent", "readBlob"],
  frameBytesMax: protocolLimits.blobRequestBytesMax,
  seeds: () => [
    encode({ kind: "working" }),
    encode({ kind: "stored", blob: { hash: "05".repeat(32), byteLength: 300 } }),
    encode({ kind: "received", byteLength: 5_242_880 }),
    encode({ kind: "slice", bytes: Uint8Array.of(1, 2, 3) }),
  ],
  values: fc.oneof(
    fc.constant({ kind: "working" as const }),
    valueBlob.map((blob) => ({ kind: "stored" as const, blob })),
    fc.nat().map((byteLength) => ({ kind: "received" as const, byteLength })),
    fc.uint8Array({ maxLength: 40 }).map((bytes) => ({ kind: "slice" as const, bytes })),
  ),
  decode: throwing(decodeBlobStreamEvent, DecodeError),
  encode: { form: "canonical", write: encode },
  canaries: [
    {
      name: "cells after a blob that was stored",
      file: "packages/protocol/src/blobs/blob-stream.ts",
      find: "  row.end();\n  return event;",
      replace: "  return event;",
    },
  ],
});

function encode(event: BlobStreamEvent): Uint8Array {
  if (event.kind !== "slice") return encodeBlobStreamEvent(event);
  const frame = new Uint8Array(SLICE_EVENT_HEAD_BYTES + event.bytes.byteLength);
  frame.set(event.bytes, SLICE_EVENT_HEAD_BYTES);
  markSliceEvent(frame);
  return frame;
}
