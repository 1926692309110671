import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { decodeStatus, encodeStatus, STATUS_BYTES_MAX, type Status } from "../../src/wire/status.ts";

const SAMPLES: readonly Status[] = [
  { hasGroup: true, peerIds: ["a", "b"] },
  { hasGroup: false, peerIds: [] },
];

export const target = defineTarget<Status>({
  name: "replicate/status",
  decodes: "what the nodes of a group tell each other",
  covers: ["decodeStatus"],
  frameBytesMax: STATUS_BYTES_MAX,
  seeds: () => SAMPLES.map(encodeStatus),
  decode: throwing(decodeStatus, DecodeError),
  encode: { form: "canonical", write: encodeStatus },
  canaries: [
    {
      name: "cells after the last one are ignored",
      file: "packages/replicate/src/wire/status.ts",
      find: "row.end();",
      replace: "",
    },
  ],
});
