import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import { limits } from "../../src/limits.ts";
import { decodeReportBatch, encodeReportBatch, type ReportBatch } from "../../src/presence/presence-message.ts";

const reports = [
  { key: "text", client: 7, clock: 1, state: '{"user":"a"}' },
  { key: "", client: 2 ** 32 - 1, clock: 0, state: undefined },
];

export const target = defineTarget<ReportBatch>({
  name: "docs-crdt/report-batch",
  decodes: "a message of another tab about awareness",
  covers: ["decodeReportBatch"],
  frameBytesMax: limits.presenceMessageBytesMax,
  seeds: () => [encodeReportBatch({ isFirst: false, reports })],
  decode: throwing(decodeReportBatch, DecodeError),
  encode: { form: "canonical", write: encodeReportBatch },
  check: (batch) => {
    if (batch.reports.some(({ clock }) => clock < 0)) throw new Error("a clock is not negative");
  },
  canaries: [
    {
      name: "a negative clock",
      file: "packages/docs-crdt/src/presence/presence-message.ts",
      find: 'cells.integer("clock")',
      replace: 'cells.integer("clock", Number.MIN_SAFE_INTEGER)',
    },
  ],
});
