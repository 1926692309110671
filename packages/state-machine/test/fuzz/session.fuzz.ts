import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { stateMachineLimits } from "../../src/limits.ts";
import {
  commandResultOf,
  decodeSession,
  encodeSession,
  encodeSessionResult,
  type SavedSession,
} from "../../src/sessions/session-row.ts";
import { session } from "./saved-values.ts";

const fullWindow = Array.from({ length: stateMachineLimits.sessionWindowMax }, (_, position) =>
  encodeSessionResult(position + 2, 0, { kind: "sessionClosed" }),
);

export const target = defineTarget<SavedSession>({
  name: "state-machine/session",
  decodes: "a session in the tables of a replica",
  covers: ["decodeSession"],
  // A session has up to 16 MiB of results with any number of cells. Rows come from the local disk or from a verified
  // snapshot, not from a peer.
  frameBytesMax: 65_536,
  amplification: { times: 200, reason: "results may hold as many cells as bytes: a row of one-byte cells costs each" },
  seeds: () => [
    encodeSession({ ...session, results: [] }),
    encodeSession(session),
    encodeSession({ ...session, results: fullWindow }),
  ],
  decode: throwing(decodeSession, DecodeError),
  encode: { form: "canonical", write: encodeSession },
  check: ({ acknowledgedThrough, results }) => {
    let last = acknowledgedThrough;
    for (const result of results) {
      commandResultOf(result);
      if (result.sequence <= last) throw new Error("a result is out of order, or was acknowledged");
      last = result.sequence;
    }
    if (last - acknowledgedThrough > stateMachineLimits.sessionWindowMax) throw new Error("a result beyond the window");
  },
  canaries: [
    {
      name: "cells after a result",
      file: "packages/state-machine/src/sessions/session-row.ts",
      find: "  row.end();\n  return encodeSessionResult(sequence, digest, result);",
      replace: "  return encodeSessionResult(sequence, digest, result);",
    },
    {
      name: "results in any order",
      file: "packages/state-machine/src/sessions/session-row.ts",
      find: "if (sequence <= last)",
      replace: "if (sequence < 1)",
    },
  ],
});
