import { defineTarget, throwing } from "@aspenjs/fuzz";
import { bytesOf, textOf } from "@aspenjs/fuzz/text-bytes";
import type { NodeRecord } from "@aspenjs/ports";
import { assertNodeRecord } from "@aspenjs/ports/internal";
import { parseMember } from "../../src/arguments/node-argument.ts";
import { UsageError } from "../../src/usage-error.ts";

export const target = defineTarget<NodeRecord>({
  name: "operator/member",
  decodes: "a member on the command line: ID=PEERID@ADDRESS",
  covers: ["parseMember", "parseNodeId"],
  frameBytesMax: 16_384,
  seeds: () => ["1=p@/a", "9007199254740991=12D3@/ip4/1.2.3.4/tcp/1,/b", "01=p@/a,/b,/c"].map(bytesOf),
  dictionary: ["=", "@", ",", "9007199254740992", "\ud800"].map(bytesOf),
  decode: throwing((bytes) => parseMember(textOf(bytes)), UsageError),
  encode: {
    form: "normal",
    write: ({ nodeId, peerId, addresses }) => bytesOf(`${nodeId}=${peerId}@${addresses.join(",")}`),
  },
  check: assertNodeRecord,
  canaries: [
    {
      name: "a record without validation",
      file: "packages/operator/src/arguments/node-argument.ts",
      find: 'return validNodeRecord({ nodeId: parseNodeId(id), peerId, addresses: addresses.split(",") });',
      replace: 'return { nodeId: parseNodeId(id), peerId, addresses: addresses.split(",") };',
    },
    {
      name: "an undocumented error",
      file: "packages/operator/src/arguments/node-argument.ts",
      find: "isNodeId(nodeId)) return nodeId;\n  throw new UsageError(",
      replace: "isNodeId(nodeId)) return nodeId;\n  throw new Error(",
    },
  ],
});
