import type { RegisteredNode } from "@aspenjs/kv";
import { membershipOf } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import { isSameExceptLastSeen, nextRegistry, listedNodes, type ClusterView } from "./next-registry.ts";

const record = { nodeId: 500, peerId: "peer-500", addresses: ["/a"] };
const view: ClusterView = {
  term: 3,
  membership: membershipOf([500], [], [record]),
  wallMs: 10_000,
  contactAgesMs: new Map([[500, 0.5]]),
  reports: new Map(),
  isSilenceConclusive: true,
};

function removed(nodeId: number, lastSeenWallMs: number): RegisteredNode {
  const software = { release: "1.0.0", dataVersion: 1 };
  return { nodeId, peerId: `peer-${nodeId}`, addresses: [], status: "removed", software, lastSeenWallMs };
}

test("of too many removed nodes, those that were seen last stay in the registry", () => {
  const max = protocolLimits.removedNodesMax;
  const before = Array.from({ length: max }, (_, position) => removed(position + 1, 1_000 - position));
  const { nodes } = nextRegistry({ term: 2, nodes: [...before, removed(900, 5)] }, view);
  expect(nodes.map(({ nodeId }) => nodeId)).toEqual([...before.map(({ nodeId }) => nodeId), 500]);
});

test("another node with the same id inherits nothing", () => {
  const before = { ...removed(500, 7), status: "online" as const, peerId: "peer-of-old" };
  const { nodes } = nextRegistry({ term: 3, nodes: [before] }, { ...view, contactAgesMs: new Map() });
  expect(nodes).toEqual([{ ...record, status: "starting", software: undefined, lastSeenWallMs: undefined }]);
  expect(listedNodes({ term: 3, nodes: [before] }, view.membership, true)).toEqual(nodes);
});

test("a later time alone is not a change; another term, status or address is", () => {
  const first = nextRegistry(undefined, view);
  const moved = { addresses: ["/b"], software: { release: "1.0.0", dataVersion: 1 }, isStopping: false };
  expect(isSameExceptLastSeen(first, nextRegistry(first, { ...view, wallMs: 99_000 }))).toBe(true);
  for (const change of [{ term: 4 }, { contactAgesMs: new Map() }, { reports: new Map([[500, moved]]) }]) {
    expect(isSameExceptLastSeen(first, nextRegistry(first, { ...view, ...change }))).toBe(false);
  }
});
