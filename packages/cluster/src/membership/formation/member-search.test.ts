import type { FoundPeer, NodeId, PeerDiscovery } from "@aspenjs/ports";
import { ClusterSecret } from "@aspenjs/protocol";
import { expect, test } from "vitest";
import {
  expectVoters,
  membershipAt,
  reach,
  runAlone,
  start,
  states,
  useNewCluster,
  warnings,
} from "../../../test/instances.ts";
import type { MemoryCluster, NodeOverrides } from "../../../test/memory-cluster.ts";

let cluster: MemoryCluster;
/** The nodes whose discovery runs. */
const listeners = new Map<NodeId, (peer: FoundPeer) => void>();
/** How long a node takes to hear of another one. */
let delayMsOf: (hearer: NodeId, nodeId: NodeId) => number;

useNewCluster((created) => {
  cluster = created;
  listeners.clear();
  delayMsOf = () => 50;
});

/** Discovery takes only letters and digits. */
const peerIdOf = (nodeId: NodeId): string => `peer${nodeId}`;

function hint(hearer: NodeId, nodeId: NodeId): void {
  const peerId = peerIdOf(nodeId);
  const peer = { peerId, addresses: [cluster.network.addressOf(peerId)], source: "test", expiresAtMs: Infinity };
  const delayMs = delayMsOf(hearer, nodeId);
  if (delayMs < Infinity) cluster.clock.setTimer(delayMs, () => listeners.get(hearer)?.(peer));
}

/** Like the mDNS of libp2p, it finds every node, whatever its secret is. */
function sourceOf(nodeId: NodeId): PeerDiscovery {
  return {
    async start(onFound) {
      for (const other of listeners.keys()) {
        hint(other, nodeId);
        hint(nodeId, other);
      }
      listeners.set(nodeId, onFound);
    },
    setOwnAddresses() {},
    stop: async () => void listeners.delete(nodeId),
  };
}

function seek(nodeId: NodeId, overrides: NodeOverrides = {}, search = { foundingNodeCount: 3 as number | undefined }) {
  const discovery = { sources: [sourceOf(nodeId)], search };
  return start(nodeId, `copy-${nodeId}`, [], {
    peerId: peerIdOf(nodeId),
    config: { voters: 3 },
    ...overrides,
    discovery,
  });
}

async function seekAll(nodeIds: readonly NodeId[], overrides: NodeOverrides = {}): Promise<void> {
  await Promise.all(nodeIds.map((nodeId) => seek(nodeId, overrides)));
  for (const nodeId of nodeIds) await reach(nodeId, /^ready$/);
}

function foundingCount(): number {
  return cluster.lines.filter(({ message }) => message === "founded the cluster").length;
}

function cut(nodeId: NodeId, others: readonly NodeId[]): void {
  for (const other of others) {
    cluster.network.partition(peerIdOf(nodeId), peerIdOf(other), { how: "reset", direction: "both" });
  }
}

test("instances without a list wait for their number, and say how many they have found", async () => {
  await Promise.all([seek(3), seek(2)]);
  await cluster.pass(20_000);
  for (const nodeId of [2, 3]) expect(states.get(nodeId)).toContain("needs 3 instances, and discovery has found 2");
  await seek(1);
  await expectVoters(1, 2, 3);
});

test("MF10: six instances that find each other in two groups at first bootstrap one cluster", async () => {
  delayMsOf = (hearer, nodeId) => (hearer % 2 === nodeId % 2 ? 50 : 2_500);
  await seekAll([1, 2, 3, 4, 5, 6]);
  expect(await membershipAt(6)).toMatchObject({ voters: [1, 2, 3], learners: [4, 5, 6] });
  expect(foundingCount()).toBe(1);
});

test("MF10: new instances bootstrap no cluster while a member that they have found is slow to respond", async () => {
  await seekAll([1, 2, 3]);
  for (const nodeId of [4, 5, 6]) cut(nodeId, [1, 2, 3]);
  await Promise.all([4, 5, 6].map((nodeId) => seek(nodeId)));
  await cluster.pass(8_000);
  cluster.network.healAll();
  for (const nodeId of [4, 5, 6]) await reach(nodeId, /^ready$/);
  expect(foundingCount()).toBe(1);
});

test("a hint that has outlasted its node is named, and holds up a first start only for a while", async () => {
  await Promise.all([seek(1), seek(9)]);
  await reach(1, "has found 2");
  await cluster.node(9).stop();
  await reach(1, /has found 1.*peer9 cannot be reached/);
  await seekAll([2, 3]);
  await expectVoters(1, 2, 3);
});

test("an instance that discovers no other is found by those that dial it", async () => {
  delayMsOf = (hearer) => (hearer === 1 ? Infinity : 50);
  await seekAll([1, 2, 3]);
});

test("clusters with different secrets stay apart, and do not keep asking each other", async () => {
  await Promise.all([seekAll([1, 2, 3]), seekAll([4, 5, 6], { secret: ClusterSecret.generate(cluster.random) })]);
  await expectVoters(1, 2, 3);
  await expectVoters(4, 5, 6);
  cluster.lines.length = 0;
  await cluster.pass(30_000);
  expect(cluster.lines.filter(({ level }) => level === "warn")).toEqual([]);
});

test("without a number, instances bootstrap nothing, and join a cluster that appears", async () => {
  for (const nodeId of [4, 5, 6]) await seek(nodeId, { config: {} }, { foundingNodeCount: undefined });
  await cluster.pass(20_000);
  expect(states.get(4)).toContain('"voters: 3"');
  await Promise.all([4, 5, 6].map((nodeId) => cluster.node(nodeId).stop()));
  await seekAll([1, 2, 3]);
  await seek(7, { config: {} }, { foundingNodeCount: undefined });
  await reach(7, /^ready$/);
  expect(foundingCount()).toBe(1);
});

test("a majority that has lost its directories bootstraps no second cluster", async () => {
  await seekAll([1, 2, 3]);
  await Promise.all([1, 2, 3].map((nodeId) => cluster.node(nodeId).stop()));
  await Promise.all([seek(3, { keepsDisks: true }), seek(4), seek(5), seek(6)]);
  await cluster.pass(30_000);
  for (const nodeId of [3, 4, 5, 6]) expect(states.get(nodeId)).toContain("2 of 3 voters are missing");
  expect(foundingCount()).toBe(1);
});

test("a deploy replaces every instance, and the data stays", async () => {
  await seekAll([1, 2, 3]);
  await cluster.node(1).store.write({ kind: "set", key: "kept", value: Uint8Array.of(1) });
  for (const old of [1, 2, 3]) {
    await seekAll([old + 3]);
    await cluster.node(old).stop();
  }
  await expectVoters(4, 5, 6);
  expect((await cluster.node(6).store.get({ key: "kept" })).entry?.value).toEqual(Uint8Array.of(1));
});

test("MF2: a directory that ran alone grows to three with its data", async () => {
  await runAlone(3, { peerId: peerIdOf(3) });
  await seek(3, { keepsDisks: true });
  await reach(3, "has 1 of the 2 voters");
  await seekAll([1, 2]);
  await expectVoters(1, 2, 3);
  expect((await cluster.node(1).store.get({ key: "kept" })).entry?.value).toEqual(Uint8Array.of(3));
});

test.each([3, undefined])(
  "MF2: two directories that ran alone reject each other, with the number %s",
  async (count) => {
    await runAlone(1, { peerId: peerIdOf(1) });
    await runAlone(2, { peerId: peerIdOf(2) });
    delayMsOf = () => 2_000;
    await Promise.all([1, 2].map((nodeId) => seek(nodeId, { keepsDisks: true }, { foundingNodeCount: count })));
    for (const nodeId of [1, 2]) await reach(nodeId, /^conflict: .*different clusters/);
  },
);

test("MF7: two clusters with one secret that discovery shows to each other later are reported", async () => {
  delayMsOf = (hearer, nodeId) => (hearer % 2 === nodeId % 2 ? 50 : 20_000);
  await seekAll([1, 2, 3, 4, 5, 6]);
  await cluster.pass(30_000);
  expect(warnings.map(({ code }) => code)).toEqual(Array.from({ length: 6 }, () => "ASPEN_OTHER_CLUSTER"));
});
