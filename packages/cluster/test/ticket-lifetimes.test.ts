import { text, withCodec, type AspenClient } from "@aspenjs/client";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { afterEach, describe, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";
import { startOutsidePeer } from "./outside-peer.ts";

const FORBIDDEN = { code: "forbidden" };
const REVOKED = { code: "unauthorized", details: { reason: "revoked" } };
const HOUR_MS = 3_600_000;
let cluster: MemoryCluster;

async function start(...nodeIds: readonly number[]): Promise<AspenClient> {
  cluster = new MemoryCluster();
  await cluster.form(...nodeIds);
  return cluster.connect();
}
afterEach(() => cluster.close());

const valueOf = async ({ store }: AspenClient, key: string) =>
  (await withCodec(store, text()).get({ key })).entry?.value;
const transferOf = async ({ documents }: AspenClient) => (await documents.list())[0]?.transfer;

test("KTK1: a ticket that expires leaves nothing behind that gives access for longer", async () => {
  const root = await start(1);
  await root.documents.create("notes");
  const brief = await cluster.connect(await root.issueTicket({ access: "admin", ttlMs: HOUR_MS }));
  const other = await startOutsidePeer(cluster, "other");
  const notes = brief.documents.open("notes");
  const refused = [
    () => brief.joinTicket(),
    () => notes.createTicket(),
    () => notes.createTicket({ ttlMs: 2 * HOUR_MS }),
    () => brief.documents.create("joined", { ticket: other.share() }),
    () => brief.documents.create("joined", { ticket: other.share(), priority: 1 }),
    () => brief.documents.create("joined", { ticket: other.share(), exportedPrefixes: ["app/"] }),
    () => brief.documents.change("notes", { exportedPrefixes: ["app/"] }),
    () => brief.documents.change("notes", { priority: 1 }),
  ];
  for (const call of refused) await expect(call(), String(call)).rejects.toMatchObject(FORBIDDEN);
  await notes.createTicket({ ttlMs: HOUR_MS / 2 });
  await brief.documents.create("joined", { ticket: other.share(cluster.clock.wallMs() + HOUR_MS / 2), priority: 1 });
  await brief.documents.change("joined", { prefixes: ["app/"] });
});

describe("revoking a client ticket", () => {
  test("KTK1: ends all that descend from it on every node, and no other", async () => {
    const root = await start(1, 2, 3);
    const issue = async (by: string) => (await cluster.connect(by)).issueTicket({ access: "admin" });
    const [parent, sibling] = [await issue(cluster.ticket()), await issue(cluster.ticket())];
    const child = await issue(parent);
    const grandchild = await issue(child);
    const last = await issue(grandchild);
    await expect((await cluster.connect(last)).revokeTicket(parent)).rejects.toMatchObject({ code: "conflict" });
    await root.revokeTicket(parent);
    for (const nodeId of [1, 2, 3]) {
      await (await cluster.connectTo(nodeId, sibling)).store.get({ key: "a" });
      for (const ticket of [child, grandchild, last]) {
        await expect(cluster.connectTo(nodeId, ticket)).rejects.toMatchObject(REVOKED);
      }
    }
  });

  test("KV2: leaves its open connection to a follower nothing that is written afterwards", async () => {
    const root = await start(1, 2, 3);
    const { leader } = await root.cluster.currentState();
    const ticket = await root.issueTicket({ access: "read" });
    const reader = await cluster.connectTo(leader === 1 ? 2 : 1, ticket);
    await root.revokeTicket(ticket);
    await withCodec(root.store, text()).put({ key: "a", value: "later" });
    await expect(valueOf(reader, "a")).rejects.toMatchObject(REVOKED);
  });

  test("KTK2, KTK3: ends the tickets of documents that it has issued, and the imports that it has added", async () => {
    const root = await start(1);
    const ticket = await root.issueTicket({ access: "admin" });
    const { documents } = await cluster.connect(await (await cluster.connect(ticket)).issueTicket({ access: "admin" }));
    const other = await startOutsidePeer(cluster, "other");
    await other.document.put("app/early", "1");
    await documents.create("imported", { ticket: other.share(), priority: 1 });
    await documents.create("notes");
    const laptop = await startOutsidePeer(cluster, "laptop", await documents.open("notes").createTicket());
    const friend = await startOutsidePeer(cluster, "friend", await root.documents.open("notes").createTicket());
    await laptop.syncWith(1);
    await cluster.eventually(async () => expect(await valueOf(root, "app/early")).toBe("1"));
    await root.revokeTicket(ticket);
    await expect(laptop.syncWith(1)).rejects.toMatchObject(FORBIDDEN);
    await friend.syncWith(1);
    await other.document.put("app/late", "2");
    await expect(other.syncWith(1)).rejects.toThrow();
    expect((await transferOf(root))?.problem).toContain("a client ticket that is revoked");
    expect(await root.documents.open("imported").get("app/late")).toBeUndefined();
    await root.documents.create("imported", { ticket: other.share() });
    await cluster.eventually(async () => expect(await valueOf(root, "app/late")).toBe("2"));
  });
});

test("a ticket of a document is revoked on every node at once, by its text or its id, and others stay", async () => {
  const { documents } = await start(1, 2, 3);
  await documents.create("notes");
  await documents.create("other");
  const notes = documents.open("notes");
  const tickets = [await notes.createTicket(), await notes.createTicket(), await notes.createTicket()] as const;
  const [first, second, third] = [
    await startOutsidePeer(cluster, "first", tickets[0]),
    await startOutsidePeer(cluster, "second", tickets[1]),
    await startOutsidePeer(cluster, "third", tickets[2]),
  ];
  await first.document.put("early", "stays");
  for (const nodeId of [1, 2, 3]) await cluster.eventually(() => first.syncWith(nodeId));
  await expect(documents.revokeTicket("other", tickets[0])).rejects.toMatchObject({ code: "invalid_request" });
  await documents.revokeTicket("notes", tickets[0]);
  await documents.revokeTicket("notes", decodeDocumentTicket(tickets[1]).author.id);
  await notes.put("late", "secret");
  for (const nodeId of [1, 2, 3]) {
    await expect(second.syncWith(nodeId)).rejects.toMatchObject(FORBIDDEN);
    await third.syncWith(nodeId);
  }
  await cluster.eventually(() => expect(first.transport.connectedPeers).toEqual([]));
  expect(first.document.get("late")).toBeUndefined();
  expect(third.document.list().map(({ key }) => key)).toEqual(["early", "late"]);
});

test("the tickets of one blob end independently, and one that is revoked or rejected keeps nothing", async () => {
  const root = await start(1);
  const { hash } = await root.blobs.add(new Uint8Array(5_000));
  const [long, revoked] = [await root.blobs.ticket(hash, { ttlMs: HOUR_MS }), await root.blobs.ticket(hash)];
  await root.blobs.tags.delete(hash);
  await root.revokeTicket(revoked);
  const brief = await cluster.connect(await root.issueTicket({ access: "admin", ttlMs: HOUR_MS }));
  await expect(brief.blobs.ticket(hash)).rejects.toMatchObject(FORBIDDEN);
  await root.blobs.ticket(hash, { ttlMs: 1_000 });
  await cluster.pass(3_000);
  expect(await (await cluster.connect(long)).blobs.status(hash)).toMatchObject({ hash, keyCount: 1 });
});

describe("the ticket of an import", () => {
  test("KTK3: is named when it has expired, and is replaced without a change of the settings", async () => {
    const root = await start(1, 2, 3);
    const other = await startOutsidePeer(cluster, "other");
    await other.document.put("app/early", "1");
    const ticket = other.share(cluster.clock.wallMs() + 3_000);
    await root.documents.create("berlin", { ticket, prefixes: ["app/"], priority: 7 });
    await cluster.eventually(async () => expect(await valueOf(root, "app/early")).toBe("1"));
    await cluster.pass(3_000);
    await other.document.put("app/late", "2");
    expect(await transferOf(root)).toMatchObject({
      equalForMs: undefined,
      problem: expect.stringMatching(/has expired/),
    });
    await expect(root.documents.open("berlin").synchronize()).rejects.toThrow(/has expired/);
    await expect(root.documents.create("berlin", { ticket })).rejects.toThrow(/has expired/);
    const stranger = await startOutsidePeer(cluster, "stranger");
    await expect(root.documents.create("berlin", { ticket: stranger.share() })).rejects.toMatchObject({
      code: "conflict",
    });
    const { imported } = await root.documents.create("berlin", { ticket: other.share() });
    expect(imported).toMatchObject({ prefixes: ["app/"], priority: 7 });
    await cluster.eventually(async () => {
      expect([await valueOf(root, "app/late"), (await transferOf(root))?.problem]).toEqual(["2", undefined]);
      for (const nodeId of [1, 2, 3]) {
        expect(await cluster.node(nodeId).documents.open("berlin").get("app/late")).toBeDefined();
      }
    });
  });

  test("is named when the other side has revoked it", async () => {
    const root = await start(1);
    const other = await startOutsidePeer(cluster, "other");
    const ticket = other.share();
    await root.documents.create("berlin", { ticket, priority: 1 });
    await cluster.eventually(async () => expect((await transferOf(root))?.equalForMs).toBeDefined());
    await other.document.revoke(decodeDocumentTicket(ticket).author.id);
    await root.documents.open("berlin").synchronize();
    await cluster.eventually(async () => expect((await transferOf(root))?.problem).toMatch(/revoked.*get a new one/));
  });
});
