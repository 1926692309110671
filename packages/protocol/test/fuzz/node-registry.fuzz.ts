import { DecodeError } from "@aspenjs/codec";
import { defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { protocolLimits } from "../../src/index.ts";
import { decodeNodeRegistry, encodeNodeRegistry, type NodeRegistry } from "../../src/nodes/node-registry.ts";
import { registeredNodes } from "../values/message-values.ts";

const unheard = {
  peerId: "p",
  addresses: [],
  status: "starting",
  software: undefined,
  lastSeenWallMs: undefined,
} as const;
const software = { release: "0.8.0", dataVersion: 1 };

export const target = defineTarget<NodeRegistry>({
  name: "protocol/node-registry",
  decodes: "the registry of nodes, as the replicated state keeps it",
  covers: ["decodeNodeRegistry", "readRegisteredNodes"],
  frameBytesMax: protocolLimits.nodeRegistryBytesMax,
  seeds: () => [
    encodeNodeRegistry({ term: 1, nodes: [] }),
    encodeNodeRegistry({
      term: 7,
      nodes: [
        { ...unheard, nodeId: 1, addresses: ["/a"], status: "online", software, lastSeenWallMs: 1_700_000_000_000 },
        { ...unheard, nodeId: 2 },
      ],
    }),
  ],
  values: fc.record({ term: fc.maxSafeNat(), nodes: registeredNodes }, { noNullPrototype: true }),
  decode: throwing(decodeNodeRegistry, DecodeError),
  encode: { form: "canonical", write: encodeNodeRegistry },
  canaries: [
    {
      name: "nodes in any order",
      file: "packages/protocol/src/nodes/node-registry.ts",
      find: "if (!isInOrder(nodes)) throw",
      replace: "if (nodes.length < 0) throw",
    },
    {
      name: "cells after a node",
      file: "packages/protocol/src/nodes/node-registry.ts",
      find: "  row.end();\n  return node;",
      replace: "  return node;",
    },
  ],
});
