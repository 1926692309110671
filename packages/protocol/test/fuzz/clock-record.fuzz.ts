import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "@aspenjs/kv";
import * as fc from "fast-check";
import { decodeClockRecord, encodeClockRecord, type ClockRecord } from "../../src/nodes/clock-record.ts";

const offsetsMs = fc
  .array(fc.tuple(fc.integer({ min: 1 }), fc.maxSafeInteger()), { maxLength: 4 })
  .map((pairs) => new Map(pairs));

export const target = defineTarget<ClockRecord>({
  name: "protocol/clock-record",
  decodes: "the offsets of the wall clocks from log time, in the replicated state",
  covers: ["decodeClockRecord"],
  frameBytesMax: limits.valueBytesMax,
  seeds: () => bytesOfHex("8501010080f6", "850102038182012005"),
  values: fc.record(
    { term: fc.nat(), resumedMs: fc.nat(), offsetsMs, trustedOffsetMs: fc.option(fc.integer(), { nil: undefined }) },
    { noNullPrototype: true },
  ),
  decode: throwing(decodeClockRecord, DecodeError),
  encode: { form: "canonical", write: encodeClockRecord },
  canaries: [
    {
      name: "cells after the record",
      file: "packages/protocol/src/nodes/clock-record.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
