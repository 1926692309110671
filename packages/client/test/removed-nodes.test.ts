/** A client still lists a node that was removed. That node must not end what a member could serve. */
import type { NodeId } from "@aspenjs/ports";
import {
  decodeWatchStreamRequest,
  encodeWatchStreamEvent,
  FrameAssembly,
  joinFrames,
  removedNodeError,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { limits } from "../src/limits.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

const [MEMBER, REMOVED] = [1, 2];
const REQUEST = { filter: { kind: "key", key: "a" } } as const;
const PATIENT = { deadlineMs: 60_000 };

/** The member opens every watch. It sends progress notices only when the test calls `notify`. */
async function startCluster() {
  const cluster = new ScriptedCluster();
  const asked: NodeId[] = [];
  let notify = (): void => {};
  cluster.serveWatches = async (stream, nodeId) => {
    asked.push(nodeId);
    if (nodeId === REMOVED) throw removedNodeError();
    notify = () => void stream.write(joinFrames([encodeWatchStreamEvent({ kind: "progress", revision: 0 })]));
    const assembly = new FrameAssembly(1_024);
    for await (const chunk of stream) {
      for (const { kind, watchId } of assembly.push(chunk).map(decodeWatchStreamRequest)) {
        if (kind === "close") continue;
        await stream.write(joinFrames([encodeWatchStreamEvent({ kind: "opened", watchId, fromRevision: 1 })]));
      }
    }
  };
  await cluster.start(2);
  const { store } = await cluster.connect({ nearest: cluster.network.addressOf(cluster.peerIdOf(MEMBER)) });
  return { cluster, store, asked, notify: () => notify() };
}

test("a watch returns to the node whose stream the client has closed for being idle", async () => {
  const { cluster, store, asked, notify } = await startCluster();
  for (let round = 0; round < 3; round += 1) {
    await (await cluster.clock.settle(store.watch(REQUEST))).close();
    for (let count = 0; count < limits.idleStreamNoticesMax; count += 1) {
      notify();
      await cluster.clock.advance(1_000);
    }
  }
  expect(asked).toEqual([MEMBER, MEMBER, MEMBER]);
});

test("a watch waits for a member that is skipped for its silence", async () => {
  const { cluster, store, asked } = await startCluster();
  const watch = await cluster.clock.settle(store.watch(REQUEST, PATIENT));
  let failure: unknown;
  watch[Symbol.asyncIterator]()
    .next()
    .catch((error: unknown) => (failure = error));
  // The client checks for silence every half period, so it notices silence after one and a half periods.
  await cluster.clock.advance(1.5 * limits.streamSilenceMs + 3 * limits.silenceCoolDownMs);
  expect([failure, asked.includes(REMOVED), asked.at(-1)]).toEqual([undefined, true, MEMBER]);
});

test.each([
  ["was removed", removedNodeError()],
  ["has not joined yet", new AspenError("not_initialized", "this node belongs to no cluster")],
])("CR6: a call waits for a member that is skipped for its silence, when the other node %s", async (_, refuse) => {
  const { cluster, store } = await startCluster();
  cluster.faultOf = ({ kind }, nodeId) => {
    if (kind !== "scan") return undefined;
    return nodeId === REMOVED ? { refuse } : { isUnanswered: cluster.seenOf("scan").length === 1 };
  };
  await cluster.clock.settle(store.scan({ range: { kind: "prefix", prefix: "a/" }, limit: 1 }, PATIENT));
  const asked = cluster.seenOf("scan").map(({ nodeId }) => nodeId);
  expect([asked[0], asked[1], asked.at(-1)]).toEqual([MEMBER, REMOVED, MEMBER]);
});

test("a watch asks a node again that was outside the cluster before another one served the watch", async () => {
  const cluster = new ScriptedCluster();
  const asked: NodeId[] = [];
  cluster.serveWatches = async (stream, nodeId) => {
    if (asked.push(nodeId) === 1) throw removedNodeError();
    await stream.write(joinFrames([encodeWatchStreamEvent({ kind: "progress", revision: 0 })]));
    await new Promise<void>((resolve) => void cluster.clock.setTimer(1_000, resolve));
    throw removedNodeError();
  };
  await cluster.start(2);
  const { store } = await cluster.connect({ nearest: cluster.network.addressOf(cluster.peerIdOf(1)) });
  // The read tells the client which member is at the nearest address, so that it counts the two as one endpoint.
  await cluster.clock.settle(store.get({ key: "a" }));
  // No node says that it has opened the watch.
  store.watch(REQUEST, PATIENT).catch(() => {});
  await cluster.clock.advance(1_500);
  expect(asked).toEqual([1, 2, 1]);
});
