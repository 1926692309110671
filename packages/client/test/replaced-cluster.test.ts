import { encodeWatchStreamEvent, joinFrames } from "@aspenjs/protocol/internal";
import { expect, test } from "vitest";
import { ScriptedCluster } from "./scripted-cluster.ts";

/** A watch that has seen revision 10, at nodes that report `state.revision` every second. */
async function watching() {
  const cluster = new ScriptedCluster();
  const pass = (delayMs: number) => new Promise<void>((resolve) => cluster.clock.setTimer(delayMs, resolve));
  const state: { revision: number; end?: unknown } = { revision: 10 };
  cluster.serveWatches = async (stream) => {
    await stream[Symbol.asyncIterator]().next();
    await stream.write(joinFrames([encodeWatchStreamEvent({ kind: "opened", watchId: 1, fromRevision: 11 })]));
    for (let count = 0; count < 100; count += 1) {
      await pass(1_000);
      await stream.write(joinFrames([encodeWatchStreamEvent({ kind: "progress", revision: state.revision })]));
    }
  };
  const client = await (await cluster.start(3)).connect();
  const watch = await cluster.clock.settle(client.store.watch({ filter: { kind: "prefix", prefix: "" } }));
  watch[Symbol.asyncIterator]()
    .next()
    .catch((error: unknown) => (state.end = error));
  return { cluster, client, state, wait: (delayMs: number) => cluster.clock.settle(pass(delayMs)) };
}

test("a watch outlasts an outage, and ends when one address has another cluster and the rest stay down", async () => {
  const { cluster, client, state, wait } = await watching();
  for (const nodeId of [1, 2, 3]) await cluster.crash(nodeId);
  await wait(60_000);
  cluster.clusterId = "restored";
  await cluster.startNode(1);
  await wait(9_000);
  expect(state.end).toBeUndefined();
  await wait(4_000);
  expect(state.end).toMatchObject({ code: "unauthorized", details: { reason: "otherCluster" } });
  await expect(cluster.clock.settle(client.get("a"))).rejects.toThrow("connect with a new ticket");

  cluster.clusterId = "scripted";
  expect(await cluster.clock.settle(client.get("a"))).toBeUndefined();
});

test("CW5: a watch waits for a node that lags, and ends when the cluster has gone back", async () => {
  const { cluster, state, wait } = await watching();
  [state.revision, cluster.log.revision] = [5, 10];
  await wait(3_000);
  expect(state.end).toBeUndefined();
  cluster.log.revision = 5;
  await wait(3_000);
  expect(state.end).toMatchObject({ code: "conflict", details: { seen: 10, current: 5 } });
});
