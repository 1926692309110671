import { DecodeError, decodeRow } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { decodeSpaceReport, encodeSpaceReport, type SpaceReport } from "../../src/core/space/space-report.ts";

const quota = fc.record({ quotaBytes: fc.integer({ min: 1 }), usedBytes: fc.maxSafeNat() }, { noNullPrototype: true });
const space = fc.record(
  {
    status: fc.constantFrom("ok", "reclaiming", "full"),
    limit: fc.constantFrom("reserve", "quota"),
    reserveBytes: fc.maxSafeNat(),
    roomBytes: fc.maxSafeNat(),
    quota: fc.option(quota, { nil: undefined }),
  },
  { noNullPrototype: true },
);

export const target = defineTarget<SpaceReport>({
  name: "cluster/space-report",
  decodes: "what another member says about its disk space",
  covers: ["decodeSpaceReport"],
  frameBytesMax: 256,
  seeds: () => [
    encodeSpaceReport({
      appliedIndex: 7,
      space: { status: "ok", limit: "reserve", reserveBytes: 300, roomBytes: 70_000, quota: undefined },
    }),
  ],
  values: fc.record(
    { appliedIndex: fc.maxSafeNat(), space, spareBytes: fc.maxSafeNat() },
    { noNullPrototype: true, requiredKeys: ["appliedIndex", "space"] },
  ),
  decode: throwing(decodeSpaceReport, DecodeError),
  // Used bytes without a quota are ignored.
  encode: { form: "normal", write: encodeSpaceReport },
  check: (_report, bytes) => {
    if (decodeRow(bytes, 256).remaining > 8) throw new Error("a report has at most eight cells");
  },
  canaries: [
    {
      name: "cells after the spare bytes",
      file: "packages/cluster/src/core/space/space-report.ts",
      find: "  row.end();\n",
      replace: "",
    },
  ],
});
