import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { DocumentSync } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { afterEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

let cluster = new MemoryCluster();
afterEach(() => cluster.close());

const textOf = (value: { readonly value: Uint8Array | undefined } | undefined): string | undefined =>
  value?.value === undefined ? undefined : Buffer.from(value.value).toString();

test("a document that one node creates can be read and changed on all, without a quorum", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const clients = await Promise.all(
    [1, 2, 3].map((nodeId) => cluster.connect(cluster.ticket(), cluster.node(nodeId).addresses[0])),
  );
  const [first, second, third] = clients.map(({ documents }) => documents);
  if (first === undefined || second === undefined || third === undefined) throw new Error("three clients");
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const created = await clients[leader - 1]?.documents.create("notes");
  expect(created).toMatchObject({ name: "notes", isOwned: true, entryCount: 0 });
  await first.open("notes").put("title", "Trees");
  await cluster.eventually(async () => expect(textOf(await third.open("notes").get("title"))).toBe("Trees"));

  cluster.network.partition("peer-1", "peer-2", { how: "reset", direction: "both" });
  cluster.network.partition("peer-1", "peer-3", { how: "reset", direction: "both" });
  await first.open("notes").put("apart", "1");
  await cluster.pass(10);
  await second.open("notes").put("apart", "2");
  cluster.network.healAll();
  await cluster.eventually(async () => {
    const statuses = await Promise.all([first, second, third].map(async (documents) => (await documents.list())[0]));
    expect(new Set(statuses.map((status) => status?.fingerprint)).size).toBe(1);
    expect(textOf(await first.open("notes").get("apart"))).toBe("2");
  });
});

test("copies that race to ensure a document get the same one", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const write = async (nodeId: number) => (await cluster.node(nodeId).documents.ensure("notes")).put(`${nodeId}`, "v");
  await Promise.all([1, 2, 3].map(write));
  const { documents } = cluster.node(1);
  await documents.ensure("notes");
  await cluster.eventually(async () => expect(await documents.list()).toMatchObject([{ entryCount: 3 }]));
});

test("an application reads and changes the copy of the node that it runs", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const [follower, other] = [1, 2, 3].filter((nodeId) => nodeId !== leader) as [number, number];
  await (await cluster.connect()).documents.create("notes");
  const copies = await Promise.all([follower, leader, other].map((nodeId) => cluster.connectTo(nodeId)));
  for (const { documents } of copies) await documents.open("notes").get("title");
  const notes = cluster.node(follower).documents.open("notes");
  // The application's client knows the leader from now on.
  await cluster.node(follower).store.get({ key: "a" });
  for (const nodeId of [leader, other]) {
    cluster.network.partition(`peer-${follower}`, `peer-${nodeId}`, { how: "reset", direction: "both" });
  }
  await notes.put("title", "Trees");
  const titles = await Promise.all(copies.map(({ documents }) => documents.open("notes").get("title")));
  expect(titles.map(textOf)).toEqual(["Trees", undefined, undefined]);
});

/** An application with a ticket for a document, which belongs to no cluster. */
async function startLaptop(ticket: string, aheadMs = () => 0) {
  const gate = { mayConnect: () => true, mayUse: () => true };
  const transport = cluster.network.createTransport(`laptop-${ticket.length}`, { gate });
  const { clock } = cluster;
  const sync = new DocumentSync({ transport, clock, random: cluster.random.child("laptop") });
  const document = createMemoryDocument({
    ticket,
    wallMs: () => clock.wallMs() + aheadMs(),
    values: createMemoryBlobStore(),
  });
  await transport.start();
  sync.add(document);
  return { transport, sync, document };
}

test("a laptop that is not a member shares a part of a document, and gets nothing else", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const { documents, store } = await cluster.connect();
  await documents.create("notes");
  await documents.create("secret");
  const notes = documents.open("notes");
  await notes.put("inbox/1", "a");
  await notes.put("plans/1", "b");
  const ticket = await notes.createTicket({ grants: [{ access: "write", prefix: "inbox/" }] });
  const laptop = await startLaptop(ticket);
  await laptop.document.put("inbox/2", "offline");
  const [peer] = laptop.document.peers;
  await laptop.transport.connect(peer?.addresses[0] ?? "", { deadlineMs: 5_000 });
  await cluster.eventually(async () => expect(textOf(await notes.get("inbox/2"))).toBe("offline"));
  // It stays connected without a client ticket, and gets what changes.
  await cluster.pass(10_000);
  await notes.put("inbox/3", "c");
  await cluster.eventually(() => expect(laptop.document.get("inbox/3")).toBeDefined());
  expect(laptop.document.list().map(({ key }) => key)).toEqual(["inbox/1", "inbox/2", "inbox/3"]);
  await expect(laptop.document.put("plans/2", "x")).rejects.toMatchObject({ code: "forbidden" });
  await store.write({ kind: "set", key: "documents/notes/inbox/1", value: Buffer.from("another key") });
  expect(textOf(await notes.get("inbox/1"))).toBe("a");
  await laptop.transport.stop();
});

test("a node says what it holds back, and calls no peer equal that differs", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
  const { documents } = await cluster.connect();
  const limited = (await cluster.connect(cluster.ticket({ keyPrefixes: ["documents/notes/inbox/"] }))).documents;
  await documents.create("notes");
  const notes = documents.open("notes");
  let aheadMs = 0;
  const laptop = await startLaptop(await notes.createTicket(), () => aheadMs);
  // The laptop serves no content.
  await laptop.document.put("photo", new Uint8Array(5_000));
  aheadMs = 3_600_000;
  await laptop.document.put("title", "Oaks");
  await laptop.transport.connect(laptop.document.peers[0]?.addresses[0] ?? "", { deadlineMs: 5_000 });
  const heldBack = [expect.stringMatching(/1 change from the future.*clock/), expect.stringContaining('key "photo"')];
  await cluster.eventually(async () => expect(await documents.list()).toMatchObject([{ heldBack }]));
  await cluster.eventually(async () =>
    expect(await notes.synchronize()).toEqual({ equalPeers: 0, failedPeers: 0, heldBack }),
  );
  expect(JSON.stringify(await limited.list())).toMatch(/lacks the content of large values/);
  aheadMs = 0;
  await notes.delete("photo");
  await cluster.pass(120_000);
  expect(await notes.synchronize()).toEqual({ equalPeers: 1, failedPeers: 0 });
  expect(textOf(await notes.get("title"))).toBe("Oaks");
  await laptop.transport.stop();
});

test("a ticket with key prefixes reaches only the documents that it names", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
  const admin = await cluster.connect();
  await admin.documents.create("notes");
  await admin.documents.create("secret");
  await admin.documents.open("notes").put("inbox/1", "a");
  const { documents } = await cluster.connect(cluster.ticket({ keyPrefixes: ["documents/notes/inbox/"] }));
  expect((await documents.list()).map(({ name }) => name)).toEqual(["notes"]);
  const [notes, secret] = [documents.open("notes"), documents.open("secret")];
  expect(textOf(await notes.get("inbox/1"))).toBe("a");
  await notes.put("inbox/2", "b");
  expect((await notes.list({ prefix: "inbox/" })).values).toHaveLength(2);
  const refused = [
    notes.get("plans/1"),
    notes.list(),
    notes.write([{ kind: "deletePrefix", key: "", all: true }]),
    notes.createTicket(),
    notes.changes().next(),
    secret.get("inbox/1"),
    documents.create("more"),
    documents.remove("notes"),
    documents.change("notes", { exportedPrefixes: ["documents/notes/inbox/"] }),
    documents.originOf("app/name"),
  ];
  await Promise.all(refused.map((call) => expect(call).rejects.toMatchObject({ code: "forbidden" })));
});

test("a node that was away gets the documents when it is back, and removed ones are gone everywhere", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const away = leader === 3 ? 2 : 3;
  await cluster.node(away).stop();
  const client = await cluster.connectTo(leader);
  await client.documents.create("notes");
  await client.documents.open("notes").put("title", "Trees");
  await cluster.startNode(away, { keepsDisks: true });
  const late = (await cluster.connect(cluster.ticket(), cluster.node(away).addresses[0])).documents;
  await cluster.eventually(async () => expect(textOf(await late.open("notes").get("title"))).toBe("Trees"));
  await expect(client.documents.create("notes")).rejects.toMatchObject({ code: "conflict" });
  await client.documents.remove("notes");
  await expect(client.documents.open("notes").get("title")).rejects.toMatchObject({ code: "not_found" });
  await cluster.eventually(() => expect(late.open("notes").get("title")).rejects.toMatchObject({ code: "not_found" }));
  await expect(client.documents.remove("notes")).rejects.toMatchObject({ code: "not_found" });
});

test("a member without documents is never asked about documents", async () => {
  cluster = new MemoryCluster();
  await cluster.startNode(1);
  await cluster.startNode(2, { hasNoDocuments: true });
  await cluster.node(1).controller.init(cluster.records([1, 2]));
  const client = await cluster.connectTo(1);
  await client.documents.create("notes");
  await client.documents.open("notes").put("title", "Trees");
  await cluster.pass(120_000);
  expect(cluster.lines.filter(({ message }) => message === "a document was not synchronized")).toEqual([]);
});

test("a value that does not fit in an entry is fetched by the other nodes, and stays while an entry names it", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1, 2, 3);
  const clients = await Promise.all([1, 2, 3].map((nodeId) => cluster.connect(cluster.ticket(), addressOf(nodeId))));
  await (await cluster.connect()).documents.create("notes");
  const value = Buffer.alloc(100_000, "photo");
  await clients[0]?.documents.open("notes").put("photo", value);
  const expectEverywhere = () =>
    cluster.eventually(async () => {
      for (const { documents } of clients) {
        const found = await documents.open("notes").get("photo");
        expect(Buffer.compare(found?.value ?? new Uint8Array(), value)).toBe(0);
      }
    });
  await expectEverywhere();
  // Longer than garbage stays.
  await cluster.pass(120_000);
  await expectEverywhere();
});

function addressOf(nodeId: number): string | undefined {
  return cluster.node(nodeId).addresses[0];
}

test("a document refuses empty prefixes and lists, and unknown fields on the handle of ensure", async () => {
  cluster = new MemoryCluster();
  await cluster.form(1);
  const { documents } = await cluster.connect();
  const notes = await documents.ensure("notes");
  await notes.put("a", "1");
  for (const call of [
    () => notes.write([{ kind: "deletePrefix", key: "" }]),
    () => notes.createTicket({ access: "read", prefix: "a/" } as never),
    () => documents.change("notes", { prefixes: [] }),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "invalid_request" });
  }
  await notes.write([{ kind: "deletePrefix", key: "", all: true }]);
  expect(await notes.get("a")).toBeUndefined();
});
