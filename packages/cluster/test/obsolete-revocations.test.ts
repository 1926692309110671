import type { AspenClient } from "@aspenjs/client";
import { ClusterSecret } from "@aspenjs/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";
import { startOutsidePeer } from "./outside-peer.ts";

const UNAUTHORIZED = { code: "unauthorized" };
let cluster: MemoryCluster;
let root: AspenClient;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
  root = await cluster.connect();
});
afterEach(() => cluster.close());

async function revokeNew(admin: Pick<AspenClient, "issueTicket" | "revokeTicket">) {
  const ticket = await admin.issueTicket({ access: "read" });
  return { ticket, count: await admin.revokeTicket(ticket) };
}

test("KTK5: a rotation frees the revocations from before it, and keeps those of the new secret", async () => {
  const issuer = await root.issueTicket({ access: "admin", keyPrefixes: ["a/"] });
  const ended = [(await revokeNew(root)).ticket, (await revokeNew(root)).ticket, issuer];
  const admin = await cluster.rotateSecret(root, async () => {
    ended.push((await revokeNew(root)).ticket);
    // This ticket has the new secret, and ends only with its issuer, which has the old one.
    ended.push(await (await cluster.connect(issuer)).issueTicket({ access: "read", keyPrefixes: ["a/"] }));
    expect(await root.revokeTicket(issuer)).toBe(4);
  });
  expect((await revokeNew(admin)).count).toBe(3);
  for (const ticket of ended) await expect(cluster.connect(ticket)).rejects.toMatchObject(UNAUTHORIZED);
  expect((await revokeNew(await cluster.rotateSecret(admin))).count).toBe(1);
});

test("KTK5: a revocation stays while a document depends on it", async () => {
  const ticket = await root.issueTicket({ access: "admin" });
  const { documents } = await cluster.connect(await (await cluster.connect(ticket)).issueTicket({ access: "admin" }));
  await documents.create("imported", { ticket: (await startOutsidePeer(cluster, "other")).share(), priority: 1 });
  await root.revokeTicket(ticket);
  await revokeNew(root);
  const admin = await cluster.rotateSecret(root);
  expect((await revokeNew(admin)).count).toBe(2);
  await cluster.restartNode(1);
  await cluster.eventually(async () => {
    expect((await admin.documents.list())[0]?.transfer?.problem).toContain("a client ticket that is revoked");
  });
});

test("KTK5: a revoked ticket does not return with a secret that was replaced while the nodes were stopped", async () => {
  const { ticket } = await revokeNew(root);
  const node = await cluster.restartNode(1, { secret: ClusterSecret.generate(cluster.random) });
  const local = node.createClient();
  const admin = await cluster.rotateSecret(await cluster.connect(await local.issueTicket({ access: "admin" })));
  await local.close();
  expect((await revokeNew(admin)).count).toBe(1);
  await cluster.restartNode(1, { secret: cluster.secret });
  await cluster.pass(2_000);
  await expect(cluster.connect(ticket)).rejects.toMatchObject(UNAUTHORIZED);
});
