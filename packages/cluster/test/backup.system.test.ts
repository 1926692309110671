import { createHash } from "node:crypto";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeDirectoryIndex } from "@aspenjs/blobs/internal";
import type { AspenClient } from "@aspenjs/client";
import { connect } from "@aspenjs/client/libp2p";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import type { DocumentStatus, KeyValueEntry } from "@aspenjs/kv";
import { ClusterSecret, readBackup, type BackupItem } from "@aspenjs/protocol";
import { keyOriginKey } from "@aspenjs/protocol/internal";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { openDefaultNode } from "../src/default/index.ts";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { DiskCluster } from "./disk-cluster.ts";

const CONTENT = new Uint8Array(100_000).map((_byte, at) => at % 251);
const FILES = [{ name: "a", byteLength: 20_000, isExecutable: true }];
const DIRECTORY = Buffer.concat([encodeDirectoryIndex(FILES), CONTENT.subarray(0, 20_000)]);
const LONG = new Uint8Array(20_000).fill(5);
const LEASE_MS = 600_000;

let root: string;
let cluster: DiskCluster;
let client: AspenClient;
let documents: readonly DocumentStatus[];
let backup: Buffer;
let clientDigest: string;
let entries: readonly KeyValueEntry[];

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-backup-"));
  cluster = await DiskCluster.form(1, 2, 3);
  client = await cluster.connect();
  const { store, blobs } = client;
  const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: LEASE_MS });
  const pairs = Array.from({ length: 300 }, (_item, number) => ({
    key: `key/${number}`,
    value: new Uint8Array(50).fill(number),
  }));
  await store.write({ kind: "setMulti", pairs });
  await store.write({ kind: "set", key: "key/7", value: new Uint8Array(), leaseId });
  await store.write({ kind: "set", key: "short", value: new Uint8Array(1), ttlMs: LEASE_MS });
  await blobs.add(CONTENT, { tag: "picture" });
  await blobs.add(DIRECTORY, { tag: "directory", isDirectory: true });
  await client.documents.create("theirs", { prefixes: ["imported/"], priority: 7 });
  await client.documents.open("theirs").put("imported/a", "1");
  await client.documents.create("ours", { exportedPrefixes: ["key/29"] });
  await cluster.eventually(async () => {
    const isImported = (await store.get({ key: "imported/a" })).entry !== undefined;
    const exported = await client.documents.open("ours").list();
    if (!isImported || exported.values.length !== 11) throw new Error("keys are still being exported or imported");
  });
  ({ entries } = await store.scan({ range: { kind: "prefix", prefix: "" } }));
  const follower = await cluster.connect(2);
  // The follower has to open this document, and to fetch what the other node has.
  await client.documents.create("notes");
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const other = await cluster.connect(leader === 2 ? 1 : leader);
  await other.documents.open("notes").put("title", "Trees");
  await other.documents.open("notes").put("long", LONG);
  documents = await other.documents.list();
  backup = await collected(follower.backup({ onDigest: (digest) => void (clientDigest = digest) }));
});

afterAll(async () => {
  await cluster.dispose();
  await rm(root, { recursive: true });
});

test("the client reports the SHA-256 of the bytes that it has given", () => {
  expect(clientDigest).toBe(createHash("sha256").update(backup).digest("hex"));
});

async function collected(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of source) chunks.push(chunk);
  return Buffer.concat(chunks);
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.byteLength; at += 10_000) yield bytes.subarray(at, at + 10_000);
}

async function withNode<Result>(dataDirectory: string, use: (node: AspenNode) => Promise<Result>): Promise<Result> {
  const secret = ClusterSecret.parse(await readFile(join(dataDirectory, "cluster.secret"), "utf8"));
  const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  try {
    await node.start();
    return await use(node);
  } finally {
    await node.stop();
  }
}

/** Without what belongs to one node at one moment. */
function lasting({ peerCount: _peers, transfer: _transfer, ...status }: DocumentStatus) {
  return status;
}

describe("a restored cluster", () => {
  test("has the keys with their revisions, the leases and the blobs, and continues above them", async () => {
    const directory = join(root, "restored");
    const restored = await restoreBackup({ directory, source: chunksOf(backup) });
    expect(restored.digest).toBe(createHash("sha256").update(backup).digest("hex"));
    expect(restored.clusterId).not.toBe(client.clusterId);
    await withNode(directory, async (node) => {
      expect(node.identity).toMatchObject({ clusterId: restored.clusterId, nodeId: restored.nodeId });
      await using restoredClient = await connect(node.issueTicket({ access: "admin" }));
      const { store, blobs } = restoredClient;
      const found = await store.scan({ range: { kind: "prefix", prefix: "" } });
      expect(found.entries).toEqual(entries);
      const leases = await store.listLeases();
      expect(leases.leases).toHaveLength(1);
      for (const { ttlMs, remainingMs } of leases.leases) expect(ttlMs - remainingMs).toBeLessThan(60_000);
      const written = await store.write({ kind: "set", key: "new", value: new Uint8Array() });
      expect(written.revision).toBeGreaterThan(restored.revision);
      const tag = await blobs.tags.get("picture");
      expect(Buffer.compare(await collected(await blobs.get(tag?.hash ?? "")), CONTENT)).toBe(0);
      const directory = await blobs.getDirectory((await blobs.tags.get("directory"))?.hash ?? "");
      expect(Buffer.compare(await collected(directory ?? []), DIRECTORY)).toBe(0);
      // A watcher of the old cluster may have seen more revisions than the backup has.
      const watch = store.watch({ filter: { kind: "prefix", prefix: "" }, fromRevision: restored.head.revision + 100 });
      await expect(watch.then((events) => collected(events as never))).rejects.toMatchObject({ code: "compacted" });
    });
  });

  test("has the documents with their names and settings, and the origins of keys", async () => {
    const directory = join(root, "documents");
    const { head } = await restoreBackup({ directory, source: chunksOf(backup) });
    expect(head.documentCount).toBe(3);
    await withNode(directory, async (node) => {
      await using restored = await connect(node.issueTicket({ access: "admin" }));
      expect((await restored.documents.list()).map(lasting)).toEqual(documents.map(lasting));
      const notes = restored.documents.open("notes");
      expect(Buffer.from((await notes.get("title"))?.value ?? []).toString()).toBe("Trees");
      expect(Buffer.compare((await notes.get("long"))?.value ?? Buffer.of(), LONG)).toBe(0);
      await notes.put("title", "Forests");
      expect(await restored.documents.originOf("imported/a")).toMatchObject({ document: "theirs", isCurrent: true });
      // The import and the export continue.
      await restored.documents.open("theirs").put("imported/b", "2");
      await restored.store.write({ kind: "delete", key: "key/29" });
      await cluster.eventually(async () => {
        expect((await restored.store.get({ key: "imported/b" })).entry).toBeDefined();
        expect((await restored.documents.open("ours").list()).values).toHaveLength(10);
      });
      expect((await restored.store.get({ key: "imported/a" })).entry).toBeDefined();
    });
  });

  test("is rejected over a node, and what fails leaves nothing", async () => {
    const secret = ClusterSecret.generate(createSystemRandom());
    const directory = join(root, "twice");
    await restoreBackup({ directory, source: chunksOf(backup), secret });
    await expect(restoreBackup({ directory, source: chunksOf(backup), secret })).rejects.toMatchObject({
      code: "conflict",
    });
    const before = await readdir(root);
    const cut = chunksOf(backup.subarray(0, backup.byteLength - 10));
    await expect(restoreBackup({ directory: join(root, "cut"), source: cut })).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("incomplete"),
    });
    expect(await readdir(root)).toEqual(before);
  });
});

test("PB4: a backup has the clocks, and no key that describes members, tickets or sessions", async () => {
  await cluster.eventually(() => expect(cluster.node(1).listNodes()[0]?.status).toBe("online"));
  const systemKeys: string[] = [];
  for await (const item of readBackup(client.backup())) {
    if (item.kind === "entries") systemKeys.push(...item.entries.map(({ key }) => key).filter((key) => key < "\u0001"));
  }
  expect(systemKeys).toEqual([
    "\u0000clocks",
    "\u0000documents",
    expect.stringContaining("\u0000documents/by-id/"),
    "\u0000documents/by-name/notes",
    expect.stringContaining("\u0000import-times/"),
    keyOriginKey("imported/a"),
    "\u0000large-value-members",
  ]);
});

test("a backup needs a ticket with admin access to all keys", async () => {
  const reader = await cluster.connect(1, { access: "read" });
  await expect(collected(reader.backup())).rejects.toMatchObject({ code: "forbidden" });
  const tenant = await cluster.connect(1, { access: "admin", keyPrefixes: ["key/"] });
  await expect(collected(tenant.backup())).rejects.toThrow("without prefixes");
});

test("backups that begin before and during a change of the leader are complete", async () => {
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const follower = await cluster.connect(leader === 2 ? 1 : 2);
  const under = follower.backup()[Symbol.asyncIterator]();
  const first = await under.next();
  const stopping = cluster.stop(leader);
  const during = collected(follower.backup());
  const rest = await collected({ [Symbol.asyncIterator]: () => under });
  await stopping;
  const whole = Buffer.concat([first.value ?? Buffer.of(), rest]);
  for (const bytes of [whole, await during]) {
    const items: BackupItem[] = [];
    for await (const item of readBackup(chunksOf(bytes))) items.push(item);
    expect(items[0]).toMatchObject({ kind: "head", head: { keyCount: entries.length, documentCount: 3 } });
  }
  await cluster.start(leader);
});

test("KK4: a node that was away copies what the others have, and rejects a backup without a document", async () => {
  const notes = documents.find(({ name }) => name === "notes")?.documentId;
  await cluster.stop(3);
  const { leader = 1 } = await cluster.node(1).controller.currentState();
  const changes = Array.from({ length: 900 }, (_item, number) => {
    return { kind: "put", key: `key/${number}`, value: new Uint8Array(1_000) } as const;
  });
  await (
    await cluster.connect(leader === 3 ? 1 : leader)
  ).documents
    .open("notes")
    .write(changes, { deadlineMs: 60_000 });
  const node = await cluster.start(3);
  await node.store.get({ key: "key/1" });
  await node.copyDocuments(root);
  const copy = await openDocument({ path: join(root, `${notes}.sqlite`) });
  expect(copy.entryCount).toBe(changes.length + 2);
  await copy.close();

  await cluster.stop(3);
  await writeFile(join(cluster.directory(3), "documents", `${notes}.sqlite`), "damage".repeat(1_000));
  await cluster.start(3);
  const damaged = await cluster.connect(3);
  await expect(collected(damaged.backup())).rejects.toMatchObject({
    code: "corrupt",
    message: expect.stringMatching(/its copy of the document "notes".*Ask another node/),
  });
});
