/** One row of one node is damaged on its disk. The other two nodes have it whole, but compare no states, so it is not repaired. */
import { assert } from "@aspenjs/runtime/internal";
import type { AspenClient } from "@aspenjs/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

const DAMAGED = 3;
const bytes = (text: string) => new TextEncoder().encode(text);
const set = (key: string, value: string) => ({ kind: "set", key, value: bytes(value) }) as const;
let cluster: DiskCluster;
let client: AspenClient;

beforeAll(async () => {
  cluster = await DiskCluster.formWith({ withoutComparison: [1, 2, DAMAGED] }, 1, 2, DAMAGED);
  client = await cluster.connect();
  await client.store.write(set("damaged", "1"));
  await client.store.write(set("whole", "1"));
  const { revision } = await client.store.get({ key: "whole" });
  const { store } = await cluster.connect(DAMAGED);
  await cluster.eventually(async () => {
    const stale = await store.get({ key: "whole", consistency: "stale" });
    // A new cluster also writes records of its own, so the node may be past that revision.
    assert(stale.revision >= revision, "the node has both keys");
  });
  await cluster.stop(DAMAGED);
  cluster.damage(DAMAGED, "damaged");
  await cluster.start(DAMAGED);
  await cluster.eventually(async () => {
    await client.cluster.transferLeadership(DAMAGED);
    assert(cluster.node(DAMAGED).metrics().role === "leader", "the damaged node leads");
  });
});

afterAll(() => cluster.dispose());

async function leads(nodeId: number): Promise<boolean> {
  return (await client.cluster.currentState()).leader === nodeId;
}

test("a leader that finds a damaged row hands over, and serves everything else", async () => {
  const pinned = await cluster.connect(DAMAGED);
  expect(await pinned.checkState()).toEqual({ nodeId: DAMAGED, damage: undefined, damagedBlobs: 0, repairedBlobs: 0 });
  await client.store.write({ ...set("mortal", "1"), ttlMs: 1_000 });
  await expect(pinned.store.get({ key: "damaged" })).rejects.toMatchObject({ code: "corrupt" });
  expect((await client.store.get({ key: "damaged" })).entry?.value).toEqual(bytes("1"));
  expect((await pinned.store.get({ key: "whole" })).entry?.value).toEqual(bytes("1"));
  await cluster.eventually(async () => expect(await leads(DAMAGED)).toBe(false));
  expect(await pinned.checkState()).toMatchObject({ nodeId: DAMAGED, damage: expect.stringContaining("checksum") });
  const { controller } = cluster.node((await client.cluster.currentState()).leader ?? 0);
  await expect(controller.transferLeadership(DAMAGED)).rejects.toMatchObject({ code: "unavailable" });
  await cluster.eventually(async () => expect((await pinned.store.get({ key: "mortal" })).entry).toBeUndefined());
});

test("a node that cannot apply an entry because of damage keeps voting and replicating", async () => {
  await client.store.write(set("damaged", "2"));
  const pinned = await cluster.connect(DAMAGED);
  await cluster.eventually(async () => {
    await expect(pinned.store.get({ key: "whole", consistency: "stale" }, { deadlineMs: 100 })).rejects.toMatchObject({
      details: { outcome: "not_applied" },
    });
  });
  const { leader = 0 } = await client.cluster.currentState();
  await cluster.stop(leader);
  // The other voter needs the vote of the damaged node, and its copy of the log.
  await client.store.write(set("damaged", "3"));
  expect((await client.store.get({ key: "damaged" })).entry?.value).toEqual(bytes("3"));
  expect([DAMAGED, leader]).not.toContain((await client.cluster.currentState()).leader);
  expect(cluster.node(DAMAGED).metrics()).toMatchObject({ role: "follower" });
});
