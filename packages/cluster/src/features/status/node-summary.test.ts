/** What whole nodes on virtual time tell an operator about themselves. */
import { createMemoryDestination } from "@aspenjs/data-directory";
import { PeerBook } from "@aspenjs/discovery";
import { MemoryLan } from "@aspenjs/discovery/memory";
import { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf } from "@aspenjs/protocol/internal";
import { describe, expect, test } from "vitest";
import { expectVoters, LIST, start, useNewCluster } from "../../../test/instances.ts";
import type { MemoryCluster } from "../../../test/memory-cluster.ts";

let cluster: MemoryCluster;
useNewCluster((created) => (cluster = created));

async function summaryAt(nodeId: number, ticket?: string) {
  await using client = await cluster.connectTo(nodeId, ticket);
  return (await client.checkState({ withDetails: true })).details?.node;
}

const expectWaiting = (nodeId: number, reason: RegExp) =>
  cluster.eventually(async () => expect((await summaryAt(nodeId))?.waitingFor).toMatch(reason));
const otherSecret = () => ClusterSecret.generate(cluster.random);

describe("a node says that it waits for", () => {
  test("a listed address that cannot be reached, until the cluster has formed", async () => {
    await Promise.all([start(1, "a"), start(2, "b")]);
    await expectWaiting(1, /needs every listed node.*: c cannot be reached/);
    expect(await summaryAt(1, cluster.ticket({ keyPrefixes: ["shop/"] }))).toMatchObject({ waitingFor: "" });
    await start(3, "c");
    await expectVoters(1, 2, 3);
    expect(await summaryAt(1)).toMatchObject({ waitingFor: undefined });
  });

  test("a listed node that has another secret", async () => {
    await Promise.all([start(1, "a", ["a", "b"]), start(2, "b", ["a", "b"], { secret: otherSecret() })]);
    await expectWaiting(1, /b has another secret/);
  });

  test("a discovered node that has another secret", async () => {
    const lan = new MemoryLan(cluster.clock);
    for (const [nodeId, secret] of [[1, cluster.secret] as const, [2, otherSecret()] as const]) {
      const peerId = `peer${nodeId}`;
      const book = new PeerBook({ clusterId: clusterIdOf(secret), clock: cluster.clock });
      const discovery = { book, sources: [lan.createDiscovery({ peerId, clusterId: "shared" })] };
      (await cluster.startNode(nodeId, { peerId, secret, discovery })).bootstrap({ foundingNodeCount: 2 });
    }
    await expectWaiting(1, /^1 of 2 founding nodes can be reached; .*peer2 has another secret/);
  });

  test("the members that it has asked to add it", async () => {
    await cluster.form(1);
    const { addresses } = cluster.node(1);
    await cluster.node(1).stop();
    await expect((await cluster.startNode(2)).join(addresses)).rejects.toMatchObject({ code: "unavailable" });
    await expectWaiting(2, /request to join at .*peer-1 has not succeeded \(.+\)/);
  });

  test("the decision on a restore, if the destination has backups", async () => {
    const memory = createMemoryDestination();
    const backups = { destination: { ...memory, close: async () => {} }, everyMs: 20_000 };
    await start(1, "a", [], { backups });
    await expectVoters(1);
    await cluster.node(1).store.write({ kind: "set", key: "kept", value: Uint8Array.of(1) });
    await cluster.pass(25_000);
    await cluster.node(1).stop();
    await Promise.all(LIST.map((name, at) => start(11 + at, name, LIST, { backups })));
    await expectWaiting(11, /restore/);
  });
});

test("a node counts its clients, its keys and the durations of requests", async () => {
  await cluster.form(1, 2, 3);
  const client = await cluster.connectTo(1);
  expect(await summaryAt(1)).toMatchObject({ keyCount: 0, writeDurations: { count: 0 }, readDurations: { count: 0 } });
  for (const key of ["a", "b", "a", "shop/c"]) await client.put(key, "1");
  await client.delete("b");
  const leader = cluster.node(1).metrics().leader ?? 0;
  await cluster.restartNode(leader === 3 ? 2 : 3, { losesState: true });
  for (const nodeId of [1, 2, 3]) {
    await cluster.eventually(async () => expect(await summaryAt(nodeId)).toMatchObject({ keyCount: 2 }));
  }
  expect(await summaryAt(leader)).toMatchObject({ clientCount: 2, writeDurations: { count: 5 } });
  expect(await summaryAt(1, cluster.ticket({ keyPrefixes: ["shop/"] }))).toMatchObject({ keyCount: undefined });
});
