import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { protocolLimits } from "../../src/index.ts";
import { decodeLogStreamRequest, encodeLogStreamRequest, type LogStreamRequest } from "../../src/streams/log-stream.ts";
import { logStreamRequest } from "../values/stream-values.ts";

export const target = defineTarget<LogStreamRequest>({
  name: "protocol/log-request",
  decodes: "the header of a stream of the log",
  covers: ["decodeLogStreamRequest"],
  frameBytesMax: protocolLimits.logRequestBytesMax,
  seeds: () => bytesOfHex("82f680", "820180", "8219012c8162612f", "82f6826161623b3b", "83f68002"),
  values: logStreamRequest,
  decode: throwing(decodeLogStreamRequest, DecodeError),
  encode: { form: "canonical", write: encodeLogStreamRequest },
  canaries: [
    {
      name: "an entry before the first",
      file: "packages/protocol/src/streams/log-stream.ts",
      find: 'cells.integer("fromIndex", 1)',
      replace: 'cells.integer("fromIndex", 0)',
    },
    {
      name: "cells after a request",
      file: "packages/protocol/src/streams/log-stream.ts",
      find: "  row.end();\n  return knowsDeadlines",
      replace: "  return knowsDeadlines",
    },
  ],
});
