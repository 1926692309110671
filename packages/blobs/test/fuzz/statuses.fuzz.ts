import { defineTarget, throwing } from "@aspenjs/fuzz";
import { AspenError } from "@aspenjs/runtime";
import type { BlobStatus } from "../../src/store/blob-store.ts";
import { decodeStatuses, encodeStatuses } from "../../src/transfer/peer-questions.ts";

export const target = defineTarget<readonly BlobStatus[]>({
  name: "blobs/statuses",
  decodes: "what a peer says that it has",
  covers: ["decodeStatuses"],
  frameBytesMax: 4_096,
  amplification: { times: 40, reason: "a status of few bytes becomes an object, and a refusal an error with a stack" },
  seeds: () => [
    encodeStatuses([{ kind: "absent" }, { kind: "complete", byteLength: 5 }]),
    encodeStatuses([{ kind: "partial", byteLength: 99_999, syncedGroups: 2 }, { kind: "absent" }]),
  ],
  decode: throwing((bytes) => decodeStatuses(bytes, 2), AspenError),
  encode: { form: "canonical", write: encodeStatuses },
  check: (statuses) => {
    if (statuses.length !== 2) throw new Error("not one status for each blob of the question");
  },
  canaries: [
    {
      name: "statuses that are missing",
      file: "packages/blobs/src/transfer/peer-questions.ts",
      find: "if (statuses.length < count) throw",
      replace: "if (statuses.length > count) throw",
    },
  ],
});
