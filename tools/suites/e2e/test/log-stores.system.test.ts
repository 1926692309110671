/** Real nodes with different log stores in one cluster. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CountingWriter, readCounter } from "../src/counting-writer.ts";
import { NodeProcess, ProcessCluster } from "../src/process-cluster.ts";

const STORES = ["lmdb", "segments", "lmdb"];
const COUNTER = "counter";
const DEADLINE = { deadlineMs: 60_000 };

test("members with different log stores lose no write when all are killed, and start without the setting", async () => {
  const cluster = await ProcessCluster.create();
  onTestFinished(() => cluster.close());
  const nodes = await Promise.all(STORES.map((store, index) => cluster.startNode(index + 1, ["--log-store", store])));
  const founder = await cluster.connect({ ...DEADLINE, endpoint: cluster.node(1).address });
  await founder.cluster.init(nodes.map(({ record }) => record));
  const { store } = await cluster.connect(DEADLINE);
  const writer = new CountingWriter(store, COUNTER);
  await writer.start();
  await writer.advancedBy(50);

  await Promise.all(nodes.map((node) => node.kill()));
  for (const { nodeId, options, listen = "" } of nodes) {
    cluster.nodes.set(nodeId, new NodeProcess({ ...options, listen, flags: [] }));
  }
  await Promise.all([...cluster.nodes.values()].map((node) => node.start()));
  await writer.advancedBy(50);

  const report = await writer.stop();
  expect(report.errors).toEqual([]);
  expect(await readCounter(store, COUNTER)).toBe(report.acknowledged);
  const replicas = await Promise.all(nodes.map(({ nodeId }) => cluster.entriesAt(nodeId)));
  for (const replica of replicas) expect(replica).toEqual(replicas[0]);
  const logs = await Promise.all(nodes.map(({ options }) => readdir(join(options.dataDirectory, "log"))));
  expect(logs.map((names) => (names.some((name) => name.endsWith(".segment")) ? "segments" : "lmdb"))).toEqual(STORES);
});
