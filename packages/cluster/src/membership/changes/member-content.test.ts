import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";

let cluster: MemoryCluster;

beforeEach(() => void (cluster = new MemoryCluster()));
afterEach(() => cluster.close());

const blobCountOf = (nodeId: number) =>
  cluster
    .blobStoreOf(nodeId)
    .list()
    .filter(({ isComplete }) => isComplete).length;

/** Stores 41 blobs: 40 of keys, and one of a document. */
async function fill() {
  const client = await cluster.connect();
  for (let count = 0; count < 40; count += 1) await client.blobs.add(Uint8Array.of(count), { tag: `tag-${count}` });
  await client.documents.create("notes");
  await client.documents.open("notes").put("text", "x".repeat(5_000));
  return client;
}

test.each(["promoteLearner", "changeMembership"])("KMC1: %s waits for the content", async (call) => {
  await cluster.form(1);
  const client = await fill();
  await client.cluster.addLearner((await cluster.startNode(2)).record, { waitForCatchUp: true });
  await cluster.pass(100);
  expect(blobCountOf(2)).toBeLessThan(41);
  await client.cluster[call](call === "promoteLearner" ? 2 : [1, 2]);
  expect(blobCountOf(2)).toBe(41);
});

test("KMC1: a learner without room is promoted only by force, and is not ready then", async () => {
  await cluster.form(1);
  const client = await fill();
  const observation = { driftBounds: { warnMs: 1_000, alertMs: 2_000 }, diskAvailableBytes: async () => 0 };
  await client.cluster.addLearner((await cluster.startNode(2, { observation })).record);
  await cluster.pass(500);
  await expect(client.cluster.promoteLearner(2)).rejects.toThrow(/node 2 does not have all large values.*no room/);
  await client.cluster.promoteLearner(2, { force: true });
  await cluster.eventually(() => expect([1, 2].map((id) => cluster.node(id).isDependable())).toEqual([true, false]));
});

test("KMC2: a node is removed only when the others have what it alone had", async () => {
  await cluster.formWith({ config: { valueReplicas: 1 } }, 1, 2);
  await (await fill()).cluster.removeNode(1);
  expect(blobCountOf(2)).toBe(41);
});

test("KMC2: a node that stops waits until the others have the content", async () => {
  await cluster.form(1, 2, 3);
  await fill();
  await cluster.restartNode(3, { losesBlobs: true });
  await cluster.pass(500);
  expect(blobCountOf(3)).toBe(0);
  await cluster.node(2).stop();
  expect(blobCountOf(3)).toBeGreaterThanOrEqual(40);
});

test("a member fetches what it lacks without pauses", async () => {
  await cluster.form(1, 2, 3);
  await fill();
  await cluster.restartNode(3, { losesBlobs: true });
  await cluster.pass(2_500);
  expect(blobCountOf(3)).toBeGreaterThanOrEqual(40);
});

test("a value that is lost does not keep a node from becoming a voter", async () => {
  await cluster.form(1);
  const client = await cluster.connect();
  await client.blobs.add(Uint8Array.of(1), { tag: "lost" });
  await cluster.restartNode(1, { losesBlobs: true });
  await client.put("key", "value");
  await client.cluster.addLearner((await cluster.startNode(2)).record);
  await cluster.pass(500);
  expect((await client.cluster.promoteLearner(2)).membership.voters).toEqual([1, 2]);
});

test("DP3: a change of a document is on a second member when it is answered", async () => {
  await cluster.form(1, 2, 3);
  await fill();
  cluster.network.setDelay({ kind: "fixed", ms: 20 });
  await cluster.node(3).documents.open("notes").put("last", "y".repeat(5_000));
  for (const other of [1, 2]) cluster.network.partition("peer-3", `peer-${other}`, { how: "reset", direction: "both" });
  await cluster.pass(3_000);
  expect((await cluster.node(1).documents.open("notes").get("last"))?.value).toHaveLength(5_000);
});
