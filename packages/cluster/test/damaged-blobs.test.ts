import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { damageContent } from "@aspenjs/blobs/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const CONFIG = { inlineValueBytesMax: 10_240 };
const VALUE = new SeededRandom(1).bytes(1_000_000);
let cluster: MemoryCluster;
let hash: string;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.formWith({ config: CONFIG }, 1, 2, 3);
  const client = await cluster.connect();
  await client.blobs.list();
  await client.store.write({ kind: "set", key: "film", value: VALUE });
  ({ hash = "" } = (await client.store.get({ key: "film" })).entry?.blob ?? {});
  await expectWholeReplicas();
});
afterEach(() => cluster.close());

async function expectWholeReplicas(): Promise<void> {
  await cluster.eventually(async () => {
    for (const nodeId of cluster.nodes.keys()) {
      const value = await cluster.blobStoreOf(nodeId).read(hash);
      expect(Buffer.compare(value, VALUE), `node ${nodeId}`).toBe(0);
    }
  });
}

const messages = (): readonly string[] => cluster.lines.map(({ message }) => message);

test("KU3: a read of a damaged replica gets the whole value, and the replica is repaired", async () => {
  await damageContent(cluster.blobStoreOf(3), hash, 40);
  const reader = await cluster.connectTo(3);
  const { entry } = await reader.store.get({ key: "film" });
  expect(Buffer.compare(entry?.value ?? new Uint8Array(), VALUE)).toBe(0);
  await expectWholeReplicas();
  expect(messages()).toContain("a large value was damaged on the disk, and is fetched again");
  await cluster.eventually(() => expect(messages()).toContain("a damaged large value is whole again"));
});

test("KJ1: a node finds damage that no client has met", async () => {
  await cluster.node(3).stop();
  await damageContent(cluster.blobStoreOf(3), hash, 40);
  await cluster.startNode(3, { config: CONFIG, keepsDisks: true });
  await cluster.eventually(() => expect(messages()).toContain("a damaged large value is whole again"));
  await expectWholeReplicas();
});

test("KJ3: a client has all members compare their blobs, and learns what was damaged and repaired", async () => {
  const client = await cluster.connectTo(1);
  const whole = { isRunning: false, verifiedBytes: VALUE.byteLength, totalBytes: VALUE.byteLength, damagedBlobs: 0 };
  const expectResult = (damagedBlobs: number) =>
    cluster.eventually(async () => {
      const members = await client.blobs.verification();
      expect(members).toEqual([
        { nodeId: 1, verification: whole },
        { nodeId: 2, verification: whole },
        { nodeId: 3, verification: { ...whole, damagedBlobs } },
      ]);
    });
  // The nodes have made their own pass when they started, and the next one is a week away.
  expect(await client.blobs.startVerification()).toMatchObject([
    { nodeId: 1, verification: { isRunning: true } },
    {},
    {},
  ]);
  await expectResult(0);
  await damageContent(cluster.blobStoreOf(3), hash, 40);
  await client.blobs.startVerification();
  await expectResult(1);
  await expectWholeReplicas();
  const pinned = await cluster.connectTo(3);
  await cluster.eventually(async () => {
    expect(await pinned.checkState()).toMatchObject({ damagedBlobs: 1, repairedBlobs: 1 });
  });
});

test("KJ1: a member that sends wrong content learns of it", async () => {
  // The last group, which every provider sends first.
  await damageContent(cluster.blobStoreOf(1), hash, 61);
  await cluster.node(3).stop();
  await cluster.startNode(3, { config: CONFIG, keepsDisks: true, losesBlobs: true });
  await expectWholeReplicas();
});
