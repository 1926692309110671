import { PeerBook } from "@aspenjs/discovery";
import { MemoryLan } from "@aspenjs/discovery/memory";
import type { NodeId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { ownSettingsOf } from "../../default/discovery.ts";
import type { AspenNode } from "../../node/aspen-node.ts";
import { ClusterBootstrap } from "./cluster-bootstrap.ts";

let cluster: MemoryCluster;
let lan: MemoryLan;
/** Which node has sent addresses of others to which. */
let greetings: string[];

beforeEach(() => {
  cluster = new MemoryCluster();
  lan = new MemoryLan(cluster.clock);
  greetings = [];
});

afterEach(() => cluster.close());

/** Starts a node that knows only a secret, on a network on which it discovers the others. */
async function startNewNode(nodeId: NodeId, foundingNodeCount?: number, secret = cluster.secret): Promise<AspenNode> {
  const peerId = `peer${nodeId}`;
  const book = new PeerBook({ clusterId: clusterIdOf(secret), clock: cluster.clock });
  // Nodes of all clusters discover each other here: only their proofs of the secret keep them apart.
  const sources = [lan.createDiscovery({ peerId, clusterId: "shared" })];
  const greet = (other: string) => void greetings.push(`${peerId} greets ${other}`);
  const discovery = { book, sources, greet, close: () => Promise.resolve() };
  const node = await cluster.startNode(nodeId, { peerId, secret, discovery });
  node.bootstrap({ foundingNodeCount });
  return node;
}

async function votersOf(node: AspenNode): Promise<readonly NodeId[]> {
  return (await node.controller.currentState()).membership.voters;
}

describe("nodes that know only the cluster secret", () => {
  test("bootstrap one cluster, and later ones join it", async () => {
    const founders = await Promise.all([5, 3, 4].map((nodeId) => startNewNode(nodeId, 3)));
    await cluster.eventually(async () => {
      for (const node of founders) expect(await votersOf(node)).toEqual([3, 4, 5]);
    });
    const late = await startNewNode(1, 3);
    await cluster.eventually(async () => {
      const { membership } = await late.controller.currentState();
      expect([membership.voters, membership.learners]).toEqual([[3, 4, 5], [1]]);
    });
  });

  test("ignore a node with another secret", async () => {
    const foreign = await startNewNode(1, 2, ClusterSecret.generate(cluster.random));
    const founders = await Promise.all([2, 3].map((nodeId) => startNewNode(nodeId, 2)));
    await cluster.eventually(async () => {
      for (const node of founders) expect(await votersOf(node)).toEqual([2, 3]);
    });
    expect(foreign.isInitialized).toBe(false);
  });

  test("bootstrap no cluster while there are too many of them, and log which ones there are", async () => {
    const nodes = await Promise.all([1, 2, 3].map((nodeId) => startNewNode(nodeId, 2)));
    const reason = expect.stringContaining("3 of 2 founding nodes can be reached: 1, 2, 3") as string;
    await cluster.eventually(() => expect(cluster.lines.map(({ fields }) => fields["reason"])).toContainEqual(reason));
    await cluster.pass(60_000);
    expect(nodes.filter((node) => node.isInitialized)).toEqual([]);
  });

  test("say that they listen only on loopback while they search the network", async () => {
    const listen = ["/ip4/127.0.0.1/tcp/7600"];
    const ownSettings = ownSettingsOf({ isMdnsUsed: true }, { listen, announce: ["/ip4/192.0.2.1/tcp/7600"] });
    (await cluster.startNode(1, { discovery: { ownSettings } })).bootstrap({ foundingNodeCount: 3 });
    const reason = expect.stringMatching(/^1 of 3 founding .*; this node listens only on loopback/) as string;
    await cluster.eventually(() => expect(cluster.lines.map(({ fields }) => fields["reason"])).toContainEqual(reason));
  });

  test("tell each other the addresses of others once, when they have proved the secret", async () => {
    await Promise.all([1, 2].map((nodeId) => startNewNode(nodeId, 3)));
    await cluster.eventually(() => expect(greetings).toHaveLength(2));
    await cluster.pass(60_000);
    expect(greetings.toSorted()).toEqual(["peer1 greets peer2", "peer2 greets peer1"]);
  });
});

test("a rejected request to join is a warning only if the refusals last", async () => {
  const levels: string[] = [];
  const bootstrap = new ClusterBootstrap({
    discoveredPeers: () => [{ peerId: "initiator", addresses: [] }],
    peers: {
      describe: async () => ({ nodeId: 1, peerId: "initiator", addresses: [], isInitialized: true }),
      joinAsLearner: () => Promise.reject(new AspenError("conflict", "node 2 is already a voter")),
    },
    self: () => ({ nodeId: 2, peerId: "own", addresses: [] }),
    isInitialized: () => false,
    clock: cluster.clock,
    logger: { log: (level) => levels.push(level) },
  });
  bootstrap.start(3);
  await cluster.pass(5_000);
  expect(new Set(levels)).toEqual(new Set(["info"]));
  await cluster.pass(10_000);
  bootstrap.stop();
  expect(levels.at(-1)).toBe("warn");
});
