import { AspenError, type TransportStream } from "@aspenjs/api";
import { encodeLogStreamEvent, encodeWatchStreamEvent, joinFrames, removedNodeError } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

const refusal = { kind: "ended", code: "resource_exhausted", message: "the node serves too many" } as const;
const expected = {
  code: "timeout",
  message: expect.stringContaining("resource_exhausted: the node serves too many") as string,
  cause: { code: "resource_exhausted" },
};

test("a watch that every node refuses for now ends with their reason", async () => {
  const cluster = new ScriptedCluster();
  cluster.serveWatches = async (stream: TransportStream) => {
    for await (const _requests of stream) {
      const event = encodeWatchStreamEvent({ ...refusal, watchId: 1, firstRevision: undefined });
      await stream.write(joinFrames([event]));
    }
  };
  await cluster.start(2);
  const client = await cluster.connect();
  const watch = client.store.watch({ filter: { kind: "key", key: "a" } }, { deadlineMs: 1_000 });
  await expect(cluster.clock.settle(watch)).rejects.toMatchObject(expected);
});

test("a log subscription that every node refuses for now ends with their reason", async () => {
  const cluster = new ScriptedCluster();
  cluster.serveLog = async (stream) => {
    await stream.write(joinFrames([encodeLogStreamEvent({ ...refusal, firstIndex: undefined })]));
  };
  await cluster.start(2);
  const client = await cluster.connect();
  const subscription = client.log.subscribe({ fromIndex: 1 }, { deadlineMs: 1_000 });
  await expect(cluster.clock.settle(subscription)).rejects.toMatchObject(expected);
});

test("a watch leaves nodes without a leader for one that has not been tried", async () => {
  const cluster = new ScriptedCluster();
  const served: number[] = [];
  cluster.serveWatches = async (stream, nodeId) => {
    served.push(nodeId);
    for (let second = 0; nodeId === 3 || second < 3; second += 1) {
      await stream.write(joinFrames([encodeWatchStreamEvent({ kind: "progress", revision: 0 })]));
      await new Promise<void>((resolve) => void cluster.clock.setTimer(1_000, resolve));
    }
    throw new AspenError("unavailable", "this node knows of no leader");
  };
  await cluster.start(3);
  const client = await cluster.connect();
  // Nodes to which the client is connected come first.
  for (const leader of [1, 2]) {
    cluster.leader = leader;
    await cluster.clock.settle(client.store.write(set(`k${leader}`)));
  }
  // No node says that it has opened the watch.
  client.store.watch({ filter: { kind: "key", key: "a" } }, { deadlineMs: 60_000 }).catch(() => {});
  await cluster.clock.advance(30_000);
  expect([new Set(served), served.length, served.at(-1)]).toEqual([new Set([1, 2, 3]), 3, 3]);
});

test("a watch and a log subscription end when all nodes that the client knows were removed", async () => {
  const cluster = new ScriptedCluster();
  cluster.serveWatches = () => Promise.reject(removedNodeError());
  cluster.serveLog = () => Promise.reject(removedNodeError());
  await cluster.start(2);
  const client = await cluster.connect();
  const removed = { code: "unavailable", message: "this node was removed from the cluster" };
  const watch = client.store.watch({ filter: { kind: "key", key: "a" } }, { deadlineMs: 60_000 });
  await expect(cluster.clock.settle(watch)).rejects.toMatchObject(removed);
  const subscription = client.log.subscribe({ fromIndex: 1 }, { deadlineMs: 60_000 });
  await expect(cluster.clock.settle(subscription)).rejects.toMatchObject(removed);
  expect(cluster.clock.nowMs()).toBeLessThan(10_000);
});
