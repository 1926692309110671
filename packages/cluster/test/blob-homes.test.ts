import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const CONFIG = { inlineValueBytesMax: 10_240, heartbeatMs: 2_000, electionMsMin: 20_000, electionMsMax: 40_000 };
/** Without it, a node takes no part in the registry, which says who is away. */
const SOFTWARE = { release: "1.0.0", dataVersion: 1 };
const NODES = [1, 2, 3, 4, 5];
let cluster: MemoryCluster;
let hash: string;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.formWith({ config: CONFIG, software: SOFTWARE }, ...NODES);
  const client = await cluster.connect();
  await client.blobs.list();
  await client.store.write({ kind: "set", key: "film", value: new SeededRandom(1).bytes(100_000) });
  ({ hash = "" } = (await client.store.get({ key: "film" })).entry?.blob ?? {});
  while (owners().length < 3) await cluster.pass(50);
});
afterEach(() => cluster.close());

function owners(): readonly number[] {
  return [...cluster.nodes.keys()].filter((nodeId) => cluster.blobStoreOf(nodeId).status(hash).kind === "complete");
}

async function stopOwner(): Promise<number> {
  const leader = cluster.node(1).metrics().leader;
  const nodeId = owners().find((owner) => owner !== leader) ?? 0;
  await cluster.node(nodeId).stop();
  cluster.nodes.delete(nodeId);
  expect(owners()).toHaveLength(2);
  return nodeId;
}

test("KZ2: the blobs of a removed member get another copy within seconds", async () => {
  const removed = await stopOwner();
  const client = await cluster.connect();
  await client.cluster.changeMembership(NODES.filter((nodeId) => nodeId !== removed));
  await cluster.pass(5_000);
  expect(owners()).toHaveLength(3);
});

test("KZ2: so do those of a member that stays away", async () => {
  await stopOwner();
  await cluster.pass(300_000);
  expect(owners()).toHaveLength(2);
  await cluster.pass(330_000);
  expect(owners()).toHaveLength(3);
});
