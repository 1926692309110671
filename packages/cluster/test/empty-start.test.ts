/** A ticket belongs to the cluster that has issued it, and not to a later one with the same secret. */
import { decodeClientTicket } from "@aspenjs/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const software = { release: "test", dataVersion: 3 };
const OTHER_CLUSTER = { code: "unauthorized", details: { reason: "otherCluster" } };
let cluster: MemoryCluster;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.formWith({ software }, 1);
});

afterEach(() => cluster.close());

/** Replaces node 1 by one with the same secret and an empty disk, which has no cluster yet. */
async function startEmpty() {
  await cluster.node(1).stop();
  return cluster.startNode(1, { software, peerId: "empty-1" });
}

test("KV9: after an empty start, issued tickets are rejected, and one that was signed offline works", async () => {
  const offline = cluster.ticket();
  const admin = await cluster.connect(offline);
  const revoked = await admin.issueTicket({ access: "admin" });
  const derived = await (await cluster.connect(revoked)).issueTicket({ access: "read" });
  await admin.revokeTicket(revoked);
  const ofNode = cluster.node(1).issueTicket({ access: "admin" });
  await admin.close();

  const node = await startEmpty();
  const next = await cluster.connectTo(1, offline);
  await next.cluster.init([node.record]);
  await next.put("key", "new");
  for (const ticket of [revoked, derived, ofNode]) {
    await expect(cluster.connectTo(1, ticket)).rejects.toMatchObject(OTHER_CLUSTER);
  }
  expect(await (await cluster.connect(await next.issueTicket({ access: "read" }))).get("key")).toBe("new");
});

test("KV9: a node without a cluster shows an issued ticket only its status, and rejects it after init", async () => {
  const ticket = cluster.node(1).issueTicket({ access: "admin" });
  const node = await startEmpty();
  const client = await cluster.connectTo(1, ticket);
  expect(await client.cluster.getMetrics()).toMatchObject({ nodeId: 1 });
  const calls = [
    () => client.joinTicket(),
    () => client.issueTicket({ access: "admin" }),
    () => client.cluster.init([node.record]),
    () => client.get("key", { consistency: "stale" }),
  ];
  for (const call of calls) await expect(call(), String(call)).rejects.toMatchObject({ code: "not_initialized" });

  await node.controller.init([node.record]);
  await expect(client.get("key")).rejects.toMatchObject(OTHER_CLUSTER);
});

test("KV9: an issued ticket works after every member was replaced", async () => {
  const admin = await cluster.connect();
  const ticket = await admin.issueTicket({ access: "read" });
  await admin.put("key", "value");
  const { record } = await cluster.startNode(2, { software });
  await admin.cluster.addLearner(record, { waitForCatchUp: true });
  await admin.cluster.changeMembership([2]);
  await cluster.node(1).stop();
  expect(await (await cluster.connectTo(2, ticket)).get("key")).toBe("value");
});

test("a cluster without a founding id stores one before it issues a ticket", async () => {
  await cluster.form(2, 3, 4);
  const admin = await cluster.connect(cluster.ticket({ addresses: cluster.node(3).addresses }));
  const decoded = decodeClientTicket(await admin.issueTicket({ access: "read" }));
  expect(decoded).toMatchObject({ ticket: { foundingId: expect.stringMatching(/^[0-9a-f]{32}$/) } });
});
