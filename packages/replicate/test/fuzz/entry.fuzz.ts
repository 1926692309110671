import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { decodeEntry, encodeEntry, ENTRY_BYTES_MAX, type Entry } from "../../src/wire/entry.ts";

const SAMPLES: readonly Entry[] = [
  { kind: "confirm", nodeId: 1, session: "s", through: 9, checksums: [[8, 123_456]] },
  { kind: "open", nodeId: 1, session: "s", previous: undefined, initial: Uint8Array.of(48) },
  {
    kind: "batch",
    nodeId: 2,
    session: "s",
    sequence: 3,
    submissions: [
      { command: "1", id: "a" },
      { command: "", id: undefined },
    ],
  },
];

export const target = defineTarget<Entry>({
  name: "replicate/entry",
  decodes: "commands in the log of a replicated state machine",
  covers: ["decodeEntry"],
  frameBytesMax: ENTRY_BYTES_MAX,
  seeds: () => SAMPLES.map(encodeEntry),
  decode: throwing(decodeEntry, DecodeError),
  encode: { form: "canonical", write: encodeEntry },
  canaries: [
    {
      name: "cells after the last one are ignored",
      file: "packages/replicate/src/wire/entry.ts",
      find: "row.end();\n  return entry;",
      replace: "return entry;",
    },
  ],
});
