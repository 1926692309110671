import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { formatSecretRecord, parseSecretRecord } from "../../src/fs/secrets/secret-record.ts";
import type { HeldSecrets } from "../../src/secret-store.ts";

const secret = ClusterSecret.fromBytes(new Uint8Array(32).fill(7));

export const target = defineTarget<HeldSecrets>({
  name: "data-directory/secret-record",
  decodes: "the file in which a node keeps the secrets of its cluster",
  covers: ["parseSecretRecord"],
  frameBytesMax: 65_536,
  amplification: {
    times: 64,
    reason: "JSON is read whole before anything in it can be counted; the file is the node's own",
  },
  seeds: () => [
    bytesOf(formatSecretRecord({ secrets: [secret], retired: [] })),
    bytesOf(formatSecretRecord({ secrets: [], retired: ["00".repeat(16)] })),
    // This record has no checksum. With a checksum, the parser would refuse nearly every mutation for that alone, and the
    // fuzzer would not test how the other fields are checked.
    bytesOf(`{"version":1,"secrets":[],"retired":["${"00".repeat(16)}"]}`),
    bytesOf('{"version":1,"secrets":[""],"retired":[1]}'),
    bytesOf("{}"),
    bytesOf("null"),
  ],
  dictionary: ["null", "true", "[]", "{}", "1", '"1"', "-", '"__proto__":', "version", "secrets"].map(bytesOf),
  decode: throwing((bytes) => parseSecretRecord("secrets.json", textOf(bytes)), AspenError),
  encode: { form: "normal", write: (record) => bytesOf(formatSecretRecord(record)) },
  check: ({ retired }) => {
    if (retired.some((name) => name.length !== 32)) throw new Error("a name that is none");
  },
  canaries: [
    {
      name: "JSON that is not an object",
      file: "packages/data-directory/src/fs/secrets/secret-record.ts",
      find: 'if (typeof value !== "object" || value === null) throw',
      replace: 'if (typeof value !== "object") throw',
    },
    {
      name: "names that are none",
      file: "packages/data-directory/src/fs/secrets/secret-record.ts",
      find: "retired.every((name) => NAME.test(name))",
      replace: "true",
    },
  ],
});
