import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { protocolLimits } from "../../src/index.ts";
import {
  decodeWatchStreamRequest,
  encodeWatchStreamRequest,
  type WatchStreamRequest,
} from "../../src/streams/watch-stream.ts";
import { watchStreamRequest } from "../values/stream-values.ts";

export const target = defineTarget<WatchStreamRequest>({
  name: "protocol/watch-request",
  decodes: "requests of a client on a stream of watches",
  covers: ["decodeWatchStreamRequest", "readWatchFilter"],
  frameBytesMax: protocolLimits.watchRequestBytesMax,
  seeds: () => bytesOfHex("8500018202616bf6f4", "8500028200617007f5", "85000283016161616219012cf5", "820107"),
  values: watchStreamRequest,
  decode: throwing(decodeWatchStreamRequest, DecodeError),
  encode: { form: "canonical", write: encodeWatchStreamRequest },
  canaries: [
    {
      name: "a kind that does not exist",
      file: "packages/protocol/src/streams/watch-stream.ts",
      find: 'row.integer("kind", OPEN, CLOSE)',
      replace: 'row.integer("kind", OPEN)',
    },
    {
      name: "cells after a request",
      file: "packages/protocol/src/streams/watch-stream.ts",
      find: "  row.end();\n  return request;",
      replace: "  return request;",
    },
    {
      name: "a watch of the empty key",
      file: "packages/protocol/src/fields/key-range.ts",
      find: 'return { kind: "key", key: readKey(row) };',
      replace: 'return { kind: "key", key: readBound(row, "key") };',
    },
  ],
});
