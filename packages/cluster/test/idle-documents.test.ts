import { DocumentSync, type SharedDocument } from "@aspenjs/docs-crdt";
import { decodeDocumentTicket } from "@aspenjs/docs-crdt/internal";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { limits } from "../src/limits.ts";
import { BLOB_GRACE_MS, MemoryCluster } from "./memory-cluster.ts";

const IDLE_MS = limits.documentIdleMs + 2_000;
const NAMES = Array.from({ length: 12 }, (_, number) => `user-${number}`);
let cluster: MemoryCluster;
beforeEach(() => void (cluster = new MemoryCluster()));
afterEach(() => cluster.close());

/** The copies that the node opens from now on. */
function openedBy(nodeId: number): SharedDocument[] {
  const files = cluster.documentFilesOf(nodeId);
  const open = files.open.bind(files);
  const opened: SharedDocument[] = [];
  files.open = async (...given) => opened[opened.push(await open(...given)) - 1];
  return opened;
}

async function fill(): Promise<void> {
  for (const name of NAMES) await (await cluster.node(1).documents.ensure(name)).put("title", name);
  await cluster.pass(IDLE_MS);
}

const listAt = async (nodeId: number) => (await cluster.connectTo(nodeId)).documents.list();

test("idle copies are closed, and no round, list, ticket or restart opens them", async () => {
  await cluster.form(1, 2);
  const opened = [openedBy(1), openedBy(2)];
  await fill();
  expect(opened.flatMap((each) => each.splice(0)).filter(({ replica }) => !replica.news.isOver)).toEqual([]);
  await cluster.restartNode(2);
  await cluster.pass(limits.documentRoundMsMax + 1_000);
  await cluster.node(1).documents.open("user-1").createTicket();
  expect(await listAt(2)).toMatchObject(NAMES.map(() => ({ entryCount: 1 })));
  expect(opened.flat()).toHaveLength(0);
});

test("DP6: a member that was away opens only what has changed, and deletes what was removed", async () => {
  await cluster.form(1, 2, 3);
  await fill();
  await cluster.node(3).stop();
  const { documents } = cluster.node(1);
  await (await documents.ensure("new")).put("film", new Uint8Array(9_000));
  await documents.open("user-1").put("title", "Trees");
  await documents.remove("user-2");
  await cluster.pass(IDLE_MS);
  const opened = openedBy(3);
  await cluster.startNode(3, { keepsDisks: true });
  await cluster.pass(IDLE_MS);
  expect(await listAt(3)).toEqual(await listAt(1));
  expect(new Set(opened.map(({ id }) => id)).size).toBe(2);
  expect(cluster.documentFilesOf(3).stores.size).toBe(NAMES.length);
  expect(cluster.blobStoreOf(3).list()).toHaveLength(1);
});

test("DP6: a write that only a closed copy has reaches the others", async () => {
  await cluster.form(1, 2, 3);
  await fill();
  for (const other of ["peer-1", "peer-2"]) {
    cluster.network.partition("peer-3", other, { how: "reset", direction: "both" });
  }
  await cluster.node(3).documents.open("user-0").put("apart", "1");
  await cluster.pass(IDLE_MS);
  cluster.network.healAll();
  await cluster.eventually(async () => expect((await listAt(2))[0]?.entryCount).toBe(2));
});

test("a closed copy keeps its large values until it is removed", async () => {
  await cluster.form(1);
  await (await cluster.node(1).documents.ensure("notes")).put("film", new Uint8Array(9_000));
  await cluster.restartNode(1);
  const { blobs, documents } = await cluster.connect();
  const countAfterCollection = async () => {
    await cluster.pass(3 * BLOB_GRACE_MS);
    await blobs.collect();
    return cluster.blobStoreOf(1).list().length;
  };
  expect(await countAfterCollection()).toBe(1);
  await documents.remove("notes");
  expect(await countAfterCollection()).toBe(0);
});

test("a silent peer keeps its document open, and hears of a write on another member", async () => {
  await cluster.form(1, 2);
  await fill();
  const ticket = await cluster.node(1).documents.open("user-0").createTicket();
  const transport = cluster.network.createTransport("page", { gate: { mayConnect: () => true, mayUse: () => true } });
  const sync = new DocumentSync({ transport, clock: cluster.clock, random: cluster.random.child("page") });
  const page = createMemoryDocument({ ticket, wallMs: () => cluster.clock.wallMs() });
  await transport.start();
  sync.add(page);
  await sync.synchronize(page, await transport.connect(cluster.node(2).addresses[0], { deadlineMs: 1_000 }));
  await cluster.pass(IDLE_MS);
  await cluster.node(1).documents.open("user-0").put("title", "Trees");
  await cluster.pass(1_000);
  expect(await page.readText("title")).toBe("Trees");
  sync.close();
});

test("KTK2: revoking a client ticket opens only the documents that it has shared", async () => {
  await cluster.form(1);
  await fill();
  const issuer = cluster.ticket({ id: "ab".repeat(16) });
  const ticket = await (await cluster.connect(issuer)).documents.open("user-3").createTicket();
  const opened = openedBy(1);
  await (await cluster.connect()).revokeTicket(issuer);
  expect(opened.map(({ replica }) => replica.set.isRevoked(decodeDocumentTicket(ticket).author.id))).toEqual([true]);
});

test("lists have more than 1,000 documents, in parts and within the reach of a ticket", async () => {
  await cluster.form(1);
  const { documents } = await cluster.connect();
  const names = Array.from({ length: 1_010 }, (_, number) => `user-${number}`).toSorted();
  for (let at = 0; at < names.length; at += 101) {
    await Promise.all(names.slice(at, at + 101).map((name) => documents.ensure(name)));
  }
  // These two move between the rows and the list.
  for (const name of ["user-990", "user-991"]) await documents.change(name, { exportedPrefixes: ["a/"] });
  await documents.change("user-990", { exportedPrefixes: [] });
  const listed = async (options = {}, client = documents) => (await client.list(options)).map(({ name }) => name);
  expect(await listed()).toEqual(names);
  expect(await listed({ prefix: "user-99", after: "user-99", limit: 3 })).toEqual(["user-990", "user-991", "user-992"]);
  expect(await listed({ isWatched: true })).toEqual(["user-991"]);
  const narrow = await cluster.connect(cluster.ticket({ keyPrefixes: ["documents/user-9/a", "documents/user-999"] }));
  expect(await listed({}, narrow.documents)).toEqual(["user-9", "user-999"]);
  await expect(listed({ limit: 0 })).rejects.toMatchObject({ code: "invalid_request" });
  expect(cluster.documentFilesOf(1).stores.size).toBe(2);
});

test("a write that arrives while its copy is being closed waits, and is kept", async () => {
  await cluster.form(1);
  const opened = openedBy(1);
  const notes = await cluster.node(1).documents.ensure("notes");
  await notes.put("first", "1");
  const [store] = cluster.documentFilesOf(1).stores.values();
  const closing = Promise.withResolvers<void>();
  store.close = () => {
    closing.resolve();
    return cluster.pass(200);
  };
  await closing.promise;
  await notes.put("second", "2");
  await cluster.pass(IDLE_MS);
  expect(await listAt(1)).toMatchObject([{ entryCount: 2 }]);
  expect(opened.map(({ replica }) => replica.news.isOver)).toEqual([true, true]);
});

test("a copy whose sync has failed is opened again, and then closed", async () => {
  await cluster.form(1);
  const opened = openedBy(1);
  const notes = await cluster.node(1).documents.ensure("notes");
  await notes.put("first", "1");
  const [store] = cluster.documentFilesOf(1).stores.values();
  vi.spyOn(store, "flush").mockRejectedValueOnce(new AspenError("internal", "the disk has failed"));
  await cluster.eventually(() => notes.put("second", "2"));
  await cluster.pass(IDLE_MS);
  expect(await listAt(1)).toMatchObject([{ entryCount: 2 }]);
  expect(opened.map(({ replica }) => replica.news.isOver)).toEqual([true, true]);
});
