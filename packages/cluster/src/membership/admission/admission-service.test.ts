import type { Transport } from "@aspenjs/ports";
import { ClusterSecret, PROTOCOL_IDS } from "@aspenjs/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { limits } from "../../limits.ts";

const CALL = { deadlineMs: 10_000 };
const bytes = (text: string) => new TextEncoder().encode(text);
let cluster: MemoryCluster;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
});

afterEach(() => cluster.close());

async function startPeer(name: string): Promise<Transport> {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const peer = cluster.network.createTransport(name, { gate });
  await peer.start();
  return peer;
}

const address = (): string => cluster.node(1).addresses[0] ?? "";

describe("a node", () => {
  test("rejects a node with another secret, and both log the reason", async () => {
    await cluster.startNode(2, { secret: ClusterSecret.generate(cluster.random) });
    await expect(cluster.node(1).controller.addLearner(cluster.node(2).record)).rejects.toMatchObject({
      code: "forbidden",
      message: "node 2 does not know this cluster's secret",
    });
    // Node 1 may still be closing the first connection, which interrupts an attempt.
    await cluster.eventually(async () => {
      await expect(cluster.node(2).join([address()])).rejects.toMatchObject({ code: "unauthorized" });
    });
    const refusals = cluster.lines.filter(
      ({ message }) => message === "a peer with another cluster secret was refused",
    );
    expect(refusals.map(({ level, fields }) => [level, fields["nodeId"], fields["peerId"]])).toEqual([
      ["warn", 2, "peer-1"],
      ["warn", 1, "peer-2"],
    ]);
    expect((await cluster.node(1).controller.currentState()).membership.learners).toEqual([]);
  });

  test("KP1: rejects a peer with the secret that claims the id of another node", async () => {
    const learner = await cluster.startNode(2);
    await learner.join([address()]);
    const impostor = await cluster.startNode(2, { peerId: "peer-impostor" });
    await expect(impostor.join([address()])).rejects.toMatchObject({
      code: "forbidden",
      message: "node 2 belongs to another peer id",
    });
    const line = { level: "warn", message: "a peer with the cluster secret was refused" };
    expect(cluster.lines).toContainEqual(expect.objectContaining(line));
  });

  test("does not serve consensus and other nodes' calls to an unauthenticated peer", async () => {
    const peer = await startPeer("unauthenticated");
    const peerId = await peer.connect(address(), CALL);
    const request = (protocol: string) => peer.request(peerId, protocol, bytes("hello"), CALL);
    await expect(request(PROTOCOL_IDS.cluster)).rejects.toMatchObject({ code: "forbidden" });
    const snapshot = peer.openStream(peerId, PROTOCOL_IDS.snapshot, bytes("x"), CALL);
    await expect(snapshot.then((stream) => stream.write(bytes("y")))).rejects.toMatchObject({ code: "forbidden" });
    await expect(request(PROTOCOL_IDS.admission)).rejects.toMatchObject({ code: "invalid_request" });
    await peer.stop();
  });

  test("disconnects a silent peer after a while", async () => {
    const peer = await startPeer("silent");
    const disconnected = new Promise<void>((resolve) => {
      peer.onPeerEvent((event) => event.kind === "disconnected" && resolve());
    });
    await peer.connect(address(), CALL);
    const startMs = cluster.clock.nowMs();
    await disconnected;
    expect(cluster.clock.nowMs() - startMs).toBeGreaterThan(limits.unauthenticatedPeerMs - 100);
    await peer.stop();
  });

  test("serves clients at once although silent peers take every place", async () => {
    const names = Array.from({ length: limits.unauthenticatedPeersMax }, (_, index) => `silent-${index}`);
    const peers = await Promise.all(names.map(startPeer));
    for (const peer of peers) await peer.connect(address(), CALL);
    const client = await cluster.connect();
    await client.store.write({ kind: "set", key: "k", value: bytes("v") });
    const messages = new Set(cluster.lines.map(({ message }) => message));
    expect(messages).toContain("too many unauthenticated peers");
    expect(messages).not.toContain("a peer neither proved the cluster secret nor showed a ticket");
    await Promise.all(peers.map((peer) => peer.stop()));
  });
});
