import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { encodeDirectoryIndex } from "@aspenjs/blobs/internal";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, beforeEach, expect, test } from "vitest";
import { BLOB_GRACE_MS, MemoryCluster } from "./memory-cluster.ts";

const NODES = [1, 2, 3] as const;
const contents = [300_000, 5, 0, 70_000].map((byteLength, seed) => new SeededRandom(seed).bytes(byteLength));
const files = contents.map(({ byteLength }, position) => ({ name: `${position}`, byteLength, isExecutable: false }));
const stream = Buffer.concat([encodeDirectoryIndex(files), ...contents]);
/** The files, their names, and the list of hashes. */
const BLOBS = files.length + 2;
let cluster: MemoryCluster;
let client: AspenClient;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.formWith({ config: { inlineValueBytesMax: 10_240 } }, ...NODES);
  client = await cluster.connect();
});
afterEach(() => cluster.close());

async function readDirectory(reader: AspenClient, hash: string): Promise<boolean> {
  const pieces: Uint8Array[] = [];
  for await (const piece of (await reader.blobs.getDirectory(hash)) ?? []) pieces.push(piece);
  return Buffer.concat(pieces).equals(stream);
}

function blobCounts(): readonly number[] {
  return NODES.map((nodeId) => cluster.blobStoreOf(nodeId).list().length);
}

test("a tag keeps the files of a directory on all nodes, and lets go of them", async () => {
  const { hash, format } = await client.blobs.add(stream, { isDirectory: true, tag: "site" });
  expect(format).toBe("sequence");
  await cluster.pass(15 * 60_000);
  expect(blobCounts()).toEqual([BLOBS, BLOBS, BLOBS]);
  for (const nodeId of NODES) expect(await readDirectory(await cluster.connectTo(nodeId), hash)).toBe(true);
  await client.blobs.tags.delete("site");
  await cluster.pass(3 * BLOB_GRACE_MS + 60_000);
  expect(blobCounts()).toEqual([0, 0, 0]);
});

test("a node with an empty disk fetches the files, too", async () => {
  const { hash } = await client.blobs.add(stream, { isDirectory: true });
  await client.blobs.tags.set("site", hash);
  await cluster.node(3).stop();
  await cluster.startNode(3, { keepsDisks: true, losesBlobs: true });
  await cluster.eventually(() => expect(blobCounts()).toEqual([BLOBS, BLOBS, BLOBS]));
});

test("a ticket for a directory reads its files, and nothing else", async () => {
  const { hash } = await client.blobs.add(stream, { isDirectory: true });
  const other = await client.blobs.add(new Uint8Array(100_000));
  const reader = await cluster.connect(await client.blobs.ticket(hash, { ttlMs: 60_000 }));
  expect(await readDirectory(reader, hash)).toBe(true);
  await expect(reader.blobs.get(other.hash)).rejects.toMatchObject({ code: "not_found" });
});

test("KY3: deleting the key of a ticket ends its access to a directory and to the files at once", async () => {
  const { hash } = await client.blobs.add(stream, { isDirectory: true, tag: "site" });
  const blobs = (await client.blobs.list({ limit: 1_000 })).items.filter(({ byteLength }) => byteLength > 0);
  expect(blobs.length).toBeGreaterThan(1);
  const reader = await cluster.connect(await client.blobs.ticket(hash));
  expect(await readDirectory(reader, hash)).toBe(true);
  await client.deletePrefix("blob-shares/");
  const next = await cluster.connect(await client.blobs.ticket(hash));
  for (const { hash: each, byteLength } of blobs) {
    expect(await next.store.readBlob({ hash: each, byteLength })).toHaveLength(byteLength);
    await expect(reader.store.readBlob({ hash: each, byteLength })).rejects.toMatchObject({ code: "not_found" });
  }
});

test("with a ticket for some keys, no sequence can be named: it could list the blobs of others", async () => {
  const secret = await client.blobs.add(new SeededRandom(9).bytes(100_000), { tag: "secret" });
  const limited = await cluster.connect(cluster.ticket({ id: "22".repeat(16), access: "write", keyPrefixes: ["a/"] }));
  await expect(limited.blobs.add(stream, { isDirectory: true })).rejects.toMatchObject({ code: "forbidden" });
  await limited.store.putStream({ key: "a/list", source: Buffer.from(secret.hash, "hex") });
  await expect(limited.blobs.get(secret.hash)).rejects.toMatchObject({ code: "not_found" });
});

test("a blob that is added without a tag stays until it is deleted", async () => {
  const { hash } = await client.blobs.add(stream, { isDirectory: true });
  await client.blobs.tags.set("also", hash);
  await expect(client.blobs.delete(hash)).rejects.toMatchObject({ code: "conflict" });
  await client.blobs.tags.delete("also");
  const writer = await cluster.connect(cluster.ticket({ access: "write" }));
  await expect(writer.blobs.delete(hash)).rejects.toMatchObject({ code: "forbidden" });
  await cluster.pass(15 * 60_000);
  await client.blobs.collect();
  expect([await readDirectory(client, hash), (await client.blobs.status(hash))?.keyCount]).toEqual([true, 1]);
  await client.blobs.delete(hash);
  expect([await client.blobs.status(hash), (await client.blobs.tags.list()).items]).toEqual([undefined, []]);
});

test("adding without a tag fails if the ticket cannot keep the blob", async () => {
  const limited = await cluster.connect(cluster.ticket({ keyPrefixes: ["blob-tags/app/"] }));
  await expect(limited.blobs.add(stream)).rejects.toMatchObject({ code: "forbidden" });
  const { hash } = await limited.blobs.add(stream, { tag: "app/1" });
  expect(await limited.blobs.status(hash)).toMatchObject({ keyCount: 1 });
  await expect(limited.blobs.status("0".repeat(64))).rejects.toMatchObject({ code: "forbidden" });
});
