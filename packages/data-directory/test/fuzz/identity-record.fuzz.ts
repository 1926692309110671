import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { AspenError } from "@aspenjs/runtime";
import {
  formatIdentityRecord,
  parseIdentityRecord,
  type IdentityRecord,
} from "../../src/fs/directory/identity-record.ts";

const RECORD: IdentityRecord = {
  version: 1,
  nodeId: "7",
  clusterId: "c1",
  storeId: "00",
  privateKey: "CAE=",
  founding: null,
  isLogExpected: false,
};

export const target = defineTarget<IdentityRecord>({
  name: "data-directory/identity-record",
  decodes: "the file in which a node keeps who it is",
  covers: ["parseIdentityRecord"],
  frameBytesMax: 65_536,
  amplification: {
    times: 64,
    reason: "JSON is read whole before anything in it can be counted; the file is the node's own",
  },
  seeds: () => [
    bytesOf(formatIdentityRecord(RECORD)),
    bytesOf(formatIdentityRecord({ ...RECORD, founding: "ab", isLogExpected: true })),
    bytesOf(JSON.stringify({ ...RECORD, version: 2 })),
    bytesOf("{}"),
  ],
  dictionary: ["null", "true", "[]", "{}", "1", '"1"', "-", '"__proto__":', "version"].map(bytesOf),
  decode: throwing((bytes) => parseIdentityRecord("identity.json", textOf(bytes)), AspenError),
  encode: { form: "normal", write: (record) => bytesOf(formatIdentityRecord(record)) },
  check: ({ nodeId }) => {
    if (!Number.isSafeInteger(Number(nodeId)) || Number(nodeId) < 1) throw new Error(`${nodeId} is no node id`);
  },
  canaries: [
    {
      name: "JSON that is not an object",
      file: "packages/data-directory/src/fs/directory/directory-record.ts",
      find: " && value !== null &&",
      replace: " &&",
    },
    {
      name: "a node id that is none",
      file: "packages/data-directory/src/fs/directory/identity-record.ts",
      find: "    isNodeId(Number(nodeId)) &&\n",
      replace: "",
    },
  ],
});
