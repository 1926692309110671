import { defineTarget, optional } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import { parseNodeFile, type NodeFile } from "../../src/fs/node-file.ts";

const FILE = { nodeId: "1", peerId: "p", clusterId: "c", addresses: ["/a"], pid: 5 };

export const target = defineTarget<NodeFile>({
  name: "operator/node-file",
  decodes: "the node.json of a running node",
  covers: ["parseNodeFile"],
  frameBytesMax: 64 * 1_024,
  amplification: {
    times: 64,
    reason: "JSON.parse reads the whole text; the file belongs to the user",
  },
  seeds: () => [bytesOf(JSON.stringify(FILE)), bytesOf("{}"), bytesOf('{"nodeId":'), bytesOf("[1]")],
  dictionary: ["null", "true", "[]", "{}", '"1"', "-", '"__proto__":', '"pid":'].map(bytesOf),
  decode: optional((bytes) => parseNodeFile(textOf(bytes))),
  encode: { form: "normal", write: (file) => bytesOf(JSON.stringify({ ...file, nodeId: String(file.nodeId) })) },
  check: ({ addresses, pid }) => {
    const isFile = typeof pid === "number" && addresses.every((address) => typeof address === "string");
    if (!isFile) throw new Error("the node file is invalid");
  },
  canaries: [
    {
      name: "JSON that is not an object",
      file: "packages/operator/src/fs/node-file.ts",
      find: 'if (typeof value !== "object" || value === null) return undefined;',
      replace: 'if (typeof value !== "object") return undefined;',
    },
    {
      name: "an incomplete file",
      file: "packages/operator/src/fs/node-file.ts",
      find: "    if (isErrorOf(error, SyntaxError)) return undefined;\n",
      replace: "",
    },
  ],
});
