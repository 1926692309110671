/** Nodes that stop long before their periodic work is due. */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const GRACE_MS = 300_000;
const DAY_MS = 86_400_000;
const MIB = 1_048_576;
let cluster: MemoryCluster;
let config;

beforeEach(() => {
  cluster = new MemoryCluster();
  config = { inlineValueBytesMax: 10_240, blobGraceMs: GRACE_MS };
});
afterEach(() => cluster.close());

const store = () => cluster.node(1).store;
const blobCount = (nodeId = 1) => cluster.blobStoreOf(nodeId).list().length;

async function put(seed: number, byteLength = 20_000) {
  const source = new Uint8Array(byteLength);
  source.set(new SeededRandom(seed).bytes(32));
  await store().putStream({ key: "report", source });
  return (await store().get({ key: "report", omitLargeValues: true })).entry.blob;
}

async function restartAfter(offMs: number): Promise<void> {
  await Promise.all([...cluster.nodes.values()].map((node) => node.stop()));
  await cluster.pass(offMs);
  for (const nodeId of cluster.nodes.keys()) await cluster.startNode(nodeId, { config, keepsDisks: true });
}

test.each([
  [[1], DAY_MS, 3],
  [[1, 2, 3], DAY_MS, 3],
  [[1], 51_000, 8],
])("KX3: nodes %j that run for a moment every %i ms keep %i versions of a value", async (nodeIds, offMs, countMax) => {
  await cluster.formWith({ config }, ...nodeIds);
  for (let run = 0; run < countMax + 3; run += 1) {
    await restartAfter(offMs);
    await put(run);
  }
  for (const nodeId of nodeIds) expect(blobCount(nodeId)).toBeLessThanOrEqual(countMax);
  expect((await store().get({ key: "report" })).entry.value).toHaveLength(20_000);
});

test("KX3: a deleted value keeps its grace through restarts, and runs that write nothing then remove it", async () => {
  await cluster.formWith({ config }, 1);
  await put(1);
  await restartAfter(DAY_MS);
  await store().write({ kind: "delete", key: "report" });
  const counts = [];
  for (const offMs of [0, GRACE_MS - 10_000, 10_000]) {
    await restartAfter(offMs);
    await store().get({ key: "report" });
    await cluster.pass(50);
    counts.push(blobCount());
  }
  expect(counts).toEqual([1, 1, 0]);
});

test("KX3: a member that has confirmed an unused blob for a write keeps it through a restart", async () => {
  await cluster.formWith({ config }, 1, 2, 3);
  await put(1);
  await store().write({ kind: "delete", key: "report" });
  for (const offMs of [DAY_MS, GRACE_MS - 20_000]) {
    await restartAfter(offMs);
    await cluster.pass(3_000);
  }
  await put(1);
  await store().write({ kind: "delete", key: "report" });
  await cluster.pass(1_000);
  await restartAfter(30_000);
  await cluster.pass(3_000);
  expect([1, 2, 3].map(blobCount)).toEqual([1, 1, 1]);
});

test("in a store with many blobs, the first upload starts the collection", async () => {
  await cluster.formWith({ config }, 1);
  const add = (_, index) => cluster.blobStoreOf(1).add(Buffer.from(String(index)));
  await Promise.all(Array.from({ length: 300 }, add));
  for (let run = 0; run < 3; run += 1) {
    await restartAfter(DAY_MS);
    await put(run);
  }
  expect(blobCount()).toBe(3);
});

test("a lack of space starts a collection, so a quota for two versions is enough", async () => {
  config.quotaBytes = 16 * MIB;
  await cluster.formWith({ config }, 1);
  for (let run = 0; run < 4; run += 1) {
    await restartAfter(DAY_MS);
    await put(run, 6 * MIB);
  }
  // The version that was replaced in this run is in its grace.
  await expect(put(9, 6 * MIB)).rejects.toMatchObject({ code: "resource_exhausted" });
});
