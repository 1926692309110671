import { DecodeError, encodeRow } from "@aspenjs/codec";
import { limits, type RegisteredNode } from "@aspenjs/kv";
import { AssertionFailure } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { toHex } from "../../test/values/bytes.ts";
import { protocolLimits } from "../limits.ts";
import { decodeNodeRegistry, encodeNodeRegistry } from "./node-registry.ts";

const node: RegisteredNode = {
  nodeId: 1,
  peerId: "p",
  addresses: ["/a"],
  status: "online",
  software: { release: "0.8.0", dataVersion: 1 },
  lastSeenWallMs: 1_000,
};

test("a registry has its golden bytes", () => {
  const unheard = { ...node, nodeId: 2, addresses: [], status: "starting", software: undefined } as const;
  const registry = { term: 7, nodes: [node, { ...unheard, lastSeenWallMs: undefined }] };
  const bytes = encodeNodeRegistry(registry);
  expect(toHex(bytes)).toBe(
    "83010782" + "86016170" + "81622f61" + "01" + "8265302e382e3001" + "1903e8" + "860261708000f6f6",
  );
  expect(decodeNodeRegistry(bytes)).toStrictEqual(registry);
});

test("PE2: the largest registry fits its bound, and one more node does not", () => {
  const largest = {
    ...node,
    peerId: "p".repeat(limits.peerIdBytesMax),
    addresses: Array.from({ length: limits.nodeAddressesMax }, () => "a".repeat(limits.addressBytesMax)),
    software: { release: "r".repeat(protocolLimits.releaseBytesMax), dataVersion: Number.MAX_SAFE_INTEGER },
    lastSeenWallMs: Number.MAX_SAFE_INTEGER,
  };
  const nodeIdOf = (position: number) => Number.MAX_SAFE_INTEGER - protocolLimits.registeredNodesMax + position;
  const nodes = Array.from({ length: protocolLimits.registeredNodesMax }, (_, position) => {
    return { ...largest, nodeId: nodeIdOf(position) };
  });
  const registry = { term: Number.MAX_SAFE_INTEGER, nodes };
  const bytes = encodeNodeRegistry(registry);
  expect(bytes.byteLength).toBeLessThanOrEqual(protocolLimits.nodeRegistryBytesMax);
  expect(decodeNodeRegistry(bytes)).toStrictEqual(registry);
  expect(() => encodeNodeRegistry({ term: 1, nodes: [node, ...nodes] })).toThrow(AssertionFailure);
});

test("nodes out of order, duplicate nodes and unknown statuses are rejected", () => {
  const row = (nodeId: number, status = 1) => [nodeId, "p", [], status, null, null];
  expect(decodeNodeRegistry(encodeRow([1, 0, [row(1), row(2)]])).nodes).toHaveLength(2);
  for (const rows of [[row(2), row(1)], [row(1), row(1)], [row(1, 6)]]) {
    expect(() => decodeNodeRegistry(encodeRow([1, 0, rows]))).toThrow(DecodeError);
  }
});

test("a release over its bound fails an assertion of the writer", () => {
  const software = { release: "r".repeat(protocolLimits.releaseBytesMax + 1), dataVersion: 1 };
  expect(() => encodeNodeRegistry({ term: 1, nodes: [{ ...node, software }] })).toThrow(AssertionFailure);
});
