import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { createHash } from "node:crypto";
import { EMPTY_SNAPSHOT } from "../../src/machine/machine-state.ts";
import { decodeSnapshot, encodeSnapshot, type Snapshot } from "../../src/wire/snapshot.ts";

const SAMPLES: readonly Snapshot[] = [
  EMPTY_SNAPSHOT,
  {
    ...EMPTY_SNAPSHOT,
    saved: Uint8Array.of(48),
    sessions: [[1, { session: "s", sequence: 2, outcomes: [{ kind: "applied", text: "1" }] }]],
    ids: [["a", { checksum: 7, outcome: { kind: "refused", text: "no" } }]],
  },
];

export const target = defineTarget<Snapshot>({
  name: "replicate/snapshot",
  decodes: "snapshots of a replicated state machine",
  covers: ["decodeSnapshot"],
  // Without SHA instructions, the checksum of twice as much takes most of the time that an input may take.
  frameBytesMax: 8 * 1024 * 1024,
  seeds: () => SAMPLES.map(encodeSnapshot),
  repair: (bytes) => Buffer.concat([createHash("sha256").update(bytes.subarray(32)).digest(), bytes.subarray(32)]),
  decode: throwing(decodeSnapshot, DecodeError),
  encode: { form: "canonical", write: encodeSnapshot },
  canaries: [
    {
      name: "cells after the last one are ignored",
      file: "packages/replicate/src/wire/snapshot.ts",
      find: "row.end();",
      replace: "",
    },
  ],
});
