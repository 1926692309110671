import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import * as fc from "fast-check";
import { parseDate } from "../../src/arguments/date-argument.ts";
import { UsageError } from "../../src/usage-error.ts";

export const target = defineTarget<number>({
  name: "operator/date",
  decodes: "a date on the command line",
  covers: ["parseDate"],
  frameBytesMax: 4_096,
  seeds: () => ["2030-01-31T09:00Z", "2030-01-31 10:00:00.5+01:00"].map(bytesOf),
  values: fc.integer({ min: 0, max: 2 ** 45 }),
  decode: throwing((bytes) => parseDate(textOf(bytes)), UsageError),
  encode: { form: "normal", write: (epochMs) => bytesOf(new Date(epochMs).toISOString()) },
  canaries: [
    {
      name: "an hour that does not exist",
      file: "packages/operator/src/arguments/date-argument.ts",
      find: "!Number.isNaN(epochMs) &&",
      replace: "",
    },
  ],
});
