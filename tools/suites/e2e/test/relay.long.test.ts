import type { NodeId } from "@aspenjs/ports";
import { describe, expect, onTestFinished, test } from "vitest";
import { NamespacedCluster } from "../src/namespaced-cluster.ts";
import { namespaceProblem } from "../src/network-namespaces.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const RELAY: NodeId = 1;
/** Each node reaches the relay, and not the other node. */
const APART: readonly [NodeId, NodeId] = [2, 3];
const PATIENCE_MS = 60_000;
/** Longer than nodes keep an unauthenticated peer. */
const STRANGER_MS = 6_000;

const problem = namespaceProblem();
if (problem !== undefined) console.log(`relays skipped: ${problem}`);

test(
  "nodes that listen on no port found a cluster with the one that relays to them",
  { timeout: 240_000 },
  async () => {
    const formed = await ProcessCluster.create();
    onTestFinished(() => formed.close());
    const relay = await formed.startNode(RELAY, ["--relay"]);
    const hidden = APART.map((nodeId) => {
      return new NodeProcess({
        nodeId,
        dataDirectory: `${formed.directory}/${nodeId}`,
        secretFile: formed.secretFile,
        listen: `${relay.address}/p2p-circuit`,
      });
    });
    for (const node of hidden) formed.nodes.set(node.nodeId, node);
    await Promise.all(hidden.map((node) => node.start()));
    expect(hidden.map(({ record }) => record.addresses)).toEqual(
      hidden.map(({ record }) => [`${relay.address}/p2p-circuit/p2p/${record.peerId}`]),
    );

    await new Promise((resolve) => setTimeout(resolve, STRANGER_MS));
    const client = await formed.connect({ endpoint: relay.address, deadlineMs: PATIENCE_MS });
    await client.cluster.init([relay, ...hidden].map((node) => node.record));
    const [leader] = APART;
    await client.cluster.transferLeadership(leader, { deadlineMs: PATIENCE_MS });
    // A client with a ticket is led to the leader as well.
    const writer = await formed.connect({ deadlineMs: PATIENCE_MS });
    await writer.store.write({ kind: "set", key: "way", value: new Uint8Array([7]) });
    expect((await client.store.get({ key: "way" })).entry?.value).toEqual(new Uint8Array([7]));
    expect((await client.cluster.currentState()).leader).toBe(leader);
  },
);

describe.skipIf(problem !== undefined)("members without a way to each other", () => {
  test("work together through a third one", { timeout: 240_000 }, async () => {
    const made = await NamespacedCluster.create([RELAY, ...APART]);
    onTestFinished(() => made.close());
    const { processes: formed, network } = made;
    const [left, right] = APART;
    network.cutOneWay(left, right);
    network.cutOneWay(right, left);
    const relay = await made.start(RELAY, { flags: ["--relay"] });
    const flags = ["--listen", `${relay.address}/p2p-circuit`];
    await Promise.all(APART.map((nodeId) => made.start(nodeId, { flags })));
    await made.found();

    const client = await formed.connect({ endpoint: relay.address, deadlineMs: PATIENCE_MS });
    await client.cluster.transferLeadership(left, { deadlineMs: PATIENCE_MS });
    const writer = await formed.connect({ deadlineMs: PATIENCE_MS });
    await writer.store.write({ kind: "set", key: "way", value: new Uint8Array([7]) }, { deadlineMs: PATIENCE_MS });

    // A linearizable read on one of them asks the leader, which is the other.
    const asked = await formed.connect({ endpoint: formed.node(right).address, deadlineMs: PATIENCE_MS });
    const { entry } = await asked.store.get({ key: "way" });
    const { leader } = await asked.cluster.currentState();
    expect([entry?.value, leader]).toEqual([new Uint8Array([7]), left]);
  });
});
