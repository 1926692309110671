import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { protocolLimits } from "../../src/index.ts";
import {
  decodeWatchStreamEvent,
  encodeWatchStreamEvent,
  type WatchStreamEvent,
} from "../../src/streams/watch-stream.ts";
import { watchStreamEvent } from "../values/stream-values.ts";

export const target = defineTarget<WatchStreamEvent>({
  name: "protocol/watch-event",
  decodes: "events of a node on a stream of watches",
  covers: ["decodeWatchStreamEvent"],
  frameBytesMax: protocolLimits.watchEventBytesMax,
  amplification: { times: 4, reason: "a part of a revision has as many cells as a page of entries" },
  seeds: () =>
    bytesOfHex(
      "83000107",
      "85010107f5818300" + "86616b4105030902f6" + "f6",
      "85010107f4818301616b" + "86616b41050306010a",
      "850201" + "69" + "636f6d706163746564" + "617809",
      "820300",
      "85010107f580",
    ),
  values: watchStreamEvent,
  decode: throwing(decodeWatchStreamEvent, DecodeError),
  encode: { form: "canonical", write: encodeWatchStreamEvent },
  check: (event) => {
    if (event.kind === "changes" && event.changes.length === 0) throw new Error("a part of a revision was empty");
  },
  canaries: [
    {
      name: "a part without changes",
      file: "packages/protocol/src/streams/watch-stream.ts",
      find: 'if (changes.length === 0) throw new DecodeError("a part of a revision has at least one change");',
      replace: "",
    },
    {
      name: "cells after an event",
      file: "packages/protocol/src/streams/watch-stream.ts",
      find: "  row.end();\n  return event;",
      replace: "  return event;",
    },
    {
      name: "cells after a change",
      file: "packages/protocol/src/streams/watch-stream.ts",
      find: "    const previous = readPrevious(row, entry.key);\n    row.end();\n",
      replace: "    const previous = readPrevious(row, entry.key);\n",
    },
  ],
});
