import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import { decodeRoster, encodeRoster, type Roster } from "../../src/nodes/roster.ts";

const nodeIds = fc.array(fc.integer({ min: 1 }), { maxLength: 4 });

export const target = defineTarget<Roster>({
  name: "protocol/roster",
  decodes: "the nodes whose membership the leader manages, in the replicated state",
  covers: ["decodeRoster"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => bytesOfHex("83018080", "83018201028103"),
  values: fc.record({ members: nodeIds, invited: nodeIds }, { noNullPrototype: true }),
  decode: throwing(decodeRoster, DecodeError),
  encode: { form: "canonical", write: encodeRoster },
  canaries: [
    {
      name: "cells after the roster",
      file: "packages/protocol/src/nodes/roster.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
