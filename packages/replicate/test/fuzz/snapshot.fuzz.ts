import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { createHash } from "node:crypto";
import { EMPTY_SNAPSHOT } from "../../src/machine/machine-state.ts";
import { decodeSnapshot, encodeSnapshot, type Snapshot } from "../../src/wire/snapshot.ts";

const CHECKSUM_BYTES = 32;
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
  // Give the fuzzer the encoded fields without the checksum in front. It can replace a whole field only if it can parse
  // the input, and the checksum prevents that.
  inner: { open: (bytes) => bytes.subarray(CHECKSUM_BYTES), close: withChecksum },
  repair: (bytes) => withChecksum(bytes.subarray(CHECKSUM_BYTES)),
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

function withChecksum(row: Uint8Array): Uint8Array {
  return Buffer.concat([createHash("sha256").update(row).digest(), row]);
}
