import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { LOG_ID_ZERO, MEMBERSHIP_EMPTY } from "@aspenjs/ports";
import { withSnapshotDigest } from "../../src/machine/snapshot-bytes.ts";
import { decodeSavedState, encodeSavedState, type SavedState } from "../../src/wire/saved-state.ts";

const ONE_VOTER = { ...MEMBERSHIP_EMPTY, voters: [1], nodes: [{ nodeId: 1, peerId: "peer-1", addresses: ["a"] }] };
const SAMPLES: readonly SavedState[] = [
  {
    applied: { lastApplied: LOG_ID_ZERO, membership: { logId: LOG_ID_ZERO, membership: MEMBERSHIP_EMPTY } },
    saved: new Uint8Array(),
  },
  {
    applied: {
      lastApplied: { term: 2, index: 9 },
      membership: { logId: { term: 0, index: 1 }, membership: ONE_VOTER },
    },
    saved: Uint8Array.of(52, 50),
  },
];

export const target = defineTarget<SavedState>({
  name: "raft/saved-state",
  decodes: "snapshots of the machine of openStateMachine",
  covers: ["decodeSavedState"],
  // Without SHA instructions, the checksum of twice as much takes most of the time that an input may take.
  frameBytesMax: 8 * 1024 * 1024,
  seeds: () => SAMPLES.map(encodeSavedState),
  // Give the fuzzer the encoded fields without the checksum in front. It can replace a whole field only if it can parse
  // the input, and the checksum prevents that.
  inner: { open: (bytes) => bytes.subarray(32), close: withSnapshotDigest },
  repair: (bytes) => withSnapshotDigest(bytes.subarray(32)),
  decode: throwing(decodeSavedState, DecodeError),
  encode: { form: "canonical", write: encodeSavedState },
  canaries: [
    {
      name: "cells after the last one are ignored",
      file: "packages/raft/src/wire/saved-state.ts",
      find: "row.end();",
      replace: "",
    },
  ],
});
