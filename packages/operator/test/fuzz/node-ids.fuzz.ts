import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { parseNodeIds } from "../../src/arguments/node-argument.ts";
import { UsageError } from "../../src/usage-error.ts";
import * as fc from "fast-check";

const nodeId = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });

export const target = defineTarget<readonly number[]>({
  name: "operator/node-ids",
  decodes: "node IDs on the command line",
  covers: ["parseNodeIds"],
  frameBytesMax: 4_096,
  amplification: { times: 16, reason: "a list of one-digit IDs becomes an array of numbers" },
  seeds: () => ["1", "1,2,3", " 7 ,9007199254740991", "007"].map(bytesOf),
  dictionary: [",", "9007199254740992", "1e3", "0x10", "-1", "٣"].map(bytesOf),
  values: fc.array(nodeId, { minLength: 1, maxLength: 4 }),
  decode: throwing((bytes) => parseNodeIds(textOf(bytes)), UsageError),
  encode: { form: "normal", write: (nodeIds) => bytesOf(nodeIds.join(",")) },
  check: (nodeIds) => {
    for (const id of nodeIds) if (!Number.isSafeInteger(id) || id < 1) throw new Error(`${id} is not a node ID`);
  },
  canaries: [
    {
      name: "IDs beyond 2^53",
      file: "packages/operator/src/arguments/node-argument.ts",
      find: "if (/^\\d+$/.test(text) && isNodeId(nodeId)) return nodeId;",
      replace: "if (/^\\d+$/.test(text)) return nodeId;",
    },
    {
      name: "any text that JavaScript converts to a number",
      file: "packages/operator/src/arguments/node-argument.ts",
      find: "if (/^\\d+$/.test(text) && isNodeId(nodeId)) return nodeId;",
      replace: "if (text !== '') return nodeId;",
    },
  ],
});
