import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { protocolLimits } from "../../src/index.ts";
import { decodeLogStreamEvent, encodeLogStreamEvent, type LogStreamEvent } from "../../src/streams/log-stream.ts";
import { logStreamEvent } from "../values/stream-values.ts";

export const target = defineTarget<LogStreamEvent>({
  name: "protocol/log-event",
  decodes: "events of a node on a stream of the log",
  covers: ["decodeLogStreamEvent", "readErrorMessage", "readLegalMembership", "readLogAction"],
  frameBytesMax: protocolLimits.logEventBytesMax,
  seeds: () =>
    bytesOfHex(
      "820007",
      "83020709",
      "84036b" + "636f6d706163746564" + "617809",
      "840372" + "696e6465785f6e6f745f617661696c61626c65" + "617809",
      "8401070381" + "00",
      "84010703" + "8201" + "84" + "8101" + "80" + "80" + "81" + "83016170" + "80",
      "84010703" + "8502" + "07f6f4" + "850261" + "6b4107f4f6",
      "84010703" + "8502" + "07820102f5" + "83088200" + "62612f" + "f4",
    ),
  values: logStreamEvent,
  decode: throwing(decodeLogStreamEvent, DecodeError),
  encode: { form: "canonical", write: encodeLogStreamEvent },
  canaries: [
    {
      name: "cells after an event",
      file: "packages/protocol/src/streams/log-stream.ts",
      find: "  row.end();\n  return event;",
      replace: "  return event;",
    },
    {
      name: "cells after a record",
      file: "packages/protocol/src/streams/log-stream.ts",
      find: "  cells.end();\n  return record;",
      replace: "  return record;",
    },
    {
      name: "cells after the number of a write",
      file: "packages/protocol/src/streams/log-stream.ts",
      find: "  cells.end();\n  return write;",
      replace: "  return write;",
    },
  ],
});
