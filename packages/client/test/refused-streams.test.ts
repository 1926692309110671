import type { TransportStream } from "@aspenjs/ports";
import {
  decodeWatchStreamRequest,
  encodeLogStreamEvent,
  encodeWatchStreamEvent,
  FrameAssembly,
  joinFrames,
  removedNodeError,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { ScriptedCluster, set } from "./scripted-cluster.ts";

const refusal = { kind: "ended", code: "resource_exhausted", message: "the node serves too many" } as const;
const expected = {
  code: "timeout",
  message: expect.stringContaining("resource_exhausted: the node serves too many") as string,
  cause: { code: "resource_exhausted" },
};

test("CW4: a watch for which the node has no room fails with its reason", async () => {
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
  await expect(cluster.clock.settle(watch)).rejects.toMatchObject({ code: refusal.code, message: refusal.message });
});

test("a log subscription that every node rejects for now ends with their reason", async () => {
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

/** Opens watches while `hasRoom` says so. @returns all streams, and how many are open */
function serveWatchesIf(cluster: ScriptedCluster, hasRoom: (streamNumber: number, watchId: number) => boolean) {
  const streams = { all: [] as TransportStream[], openCount: 0 };
  cluster.serveWatches = async (stream) => {
    const streamNumber = streams.all.push(stream);
    streams.openCount += 1;
    const assembly = new FrameAssembly(1_024);
    try {
      for await (const chunk of stream) {
        for (const { kind, watchId } of assembly.push(chunk).map(decodeWatchStreamRequest)) {
          if (kind === "close") continue;
          const event = hasRoom(streamNumber, watchId)
            ? ({ kind: "opened", watchId, fromRevision: 1 } as const)
            : { ...refusal, watchId, firstRevision: undefined };
          await stream.write(joinFrames([encodeWatchStreamEvent(event)]));
        }
      }
    } finally {
      streams.openCount -= 1;
    }
  };
  return streams;
}

test("CW4: watches that have lost their node pass a full one, and end alone at one that has room for some", async () => {
  const cluster = new ScriptedCluster();
  const streams = serveWatchesIf(cluster, (streamNumber, watchId) => streamNumber === 1 || watchId === 5);
  await cluster.start(3);
  const { store } = await cluster.connect();
  const open = () => cluster.clock.settle(store.watch({ filter: { kind: "key", key: "a" } }));
  const [, second] = [await open(), await open()];
  streams.all[0]?.abort(new AspenError("unavailable", "the node stops"));
  const ended = second[Symbol.asyncIterator]().next();
  await expect(cluster.clock.settle(ended)).rejects.toMatchObject({ code: "resource_exhausted" });
  await cluster.clock.advance(1_000);
  expect([streams.all.length, streams.openCount]).toEqual([3, 1]);
});

test("watches that follow each other share a stream, which ends when it has been idle for a while", async () => {
  const cluster = new ScriptedCluster();
  const streams = serveWatchesIf(cluster, () => true);
  await cluster.start(1);
  const { store } = await cluster.connect();
  const notify = async (): Promise<void> => {
    void streams.all[0]?.write(joinFrames([encodeWatchStreamEvent({ kind: "progress", revision: 0 })]));
    await cluster.clock.advance(1_000);
  };
  for (let count = 0; count < 4; count += 1) {
    await (await cluster.clock.settle(store.watch({ filter: { kind: "key", key: "a" } }))).close();
    await notify();
  }
  await notify();
  expect([streams.all.length, streams.openCount]).toEqual([1, 1]);
  await notify();
  expect([streams.all.length, streams.openCount]).toEqual([1, 0]);
});
