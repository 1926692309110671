import { createHash } from "node:crypto";
import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { DocumentStatus } from "@aspenjs/kv";
import { afterEach, expect, test } from "vitest";
import { prepareRecovery } from "@aspenjs/data-directory/fs";
import type { AspenNode } from "../src/node/aspen-node.ts";
import { DiskCluster } from "./disk-cluster.ts";

const every = { range: { kind: "prefix", prefix: "" } } as const;
let cluster: DiskCluster | undefined;

afterEach(async () => {
  await cluster?.dispose();
  cluster = undefined;
});

/** What only nodes 1 and 3 have does not survive the recovery from the directory of node 2. */
async function formed(): Promise<DiskCluster> {
  cluster = await DiskCluster.form(1, 2, 3);
  const client = await cluster.connect();
  for (let number = 0; number < 20; number += 1) {
    await client.store.write({ kind: "set", key: `key/${number}`, value: Uint8Array.of(number) });
  }
  const { hash } = await client.blobs.add(new Uint8Array(50_000).fill(7), { tag: "picture" });
  const { revision } = await client.store.scan(every);
  const { store } = await cluster.connect(2);
  await cluster.eventually(async () => {
    expect((await store.scan({ ...every, consistency: "stale" })).revision).toBeGreaterThanOrEqual(revision);
    expect((await client.blobs.status(hash))?.copies).toContainEqual({ nodeId: 2, state: "complete" });
  });
  return cluster;
}

test("the documents of a recovered cluster keep their settings, and imported keys outlive a lost copy", async () => {
  const nodes = await formed();
  const { documents } = await nodes.connect();
  const second = await nodes.connect(2);
  await documents.create("notes");
  await documents.create("theirs", { prefixes: ["imported/"], priority: 7 });
  await documents.create("ours", { exportedPrefixes: ["key/1"] });
  await documents.open("notes").put("title", "Trees");
  await documents.open("theirs").put("imported/a", "1");
  await nodes.eventually(async () => {
    expect((await second.store.get({ key: "imported/a", consistency: "stale" })).entry).toBeDefined();
    const [notes, ours] = await second.documents.list();
    expect([notes?.entryCount, ours?.entryCount]).toEqual([1, 11]);
  });
  const settingsOf = (list: readonly DocumentStatus[]) =>
    list.map(({ name, documentId, exportedPrefixes, imported }) => [name, documentId, exportedPrefixes, imported]);
  const before = await documents.list();
  const { clusterId } = nodes.node(1).identity;
  for (const nodeId of [1, 2, 3]) await nodes.stop(nodeId);
  const theirs = before.find(({ name }) => name === "theirs")?.documentId ?? "";
  await rm(join(nodes.directory(2), "documents", `${theirs}.sqlite`));
  // KFN1: the old id is ignored. The node that joins below learns the new one.
  const recovery = await prepareRecovery({ directory: nodes.directory(2), clusterId });
  expect(recovery.preview).toMatchObject({ documentCount: 3, missingDocuments: ["theirs"] });
  expect((await recovery.commit()).clusterId).not.toBe(clusterId);

  const node = await nodes.start(2);
  await nodes.eventually(async () => {
    const after = await node.documents.list();
    expect(settingsOf(after)).toEqual(settingsOf(before));
    // The export is equal once all transfers have compared their keys. The import has no peer to be equal to.
    expect(after.map(({ transfer }) => transfer?.equalForMs !== undefined)).toEqual([false, true, false]);
  });
  expect(await node.documents.originOf("imported/a")).toMatchObject({ document: "theirs", isCurrent: true });
  expect(Buffer.from((await node.documents.open("notes").get("title"))?.value ?? []).toString()).toBe("Trees");
  await node.documents.open("notes").put("title", "Forests");
  await node.documents.open("theirs").put("imported/b", "2");
  await nodes.eventually(async () => expect((await node.store.get({ key: "imported/b" })).entry).toBeDefined());

  await rm(nodes.directory(1), { recursive: true });
  const joined = await nodes.start(1);
  await node.controller.addLearner(joined.record, { waitForCatchUp: true });
  const titleOn = async ({ documents: copies }: AspenNode) =>
    Buffer.from((await copies.open("notes").get("title"))?.value ?? []).toString();
  await nodes.eventually(async () => {
    expect(settingsOf(await joined.documents.list())).toEqual(settingsOf(before));
    expect(await titleOn(joined)).toBe("Forests");
  });
  await joined.documents.open("notes").put("title", "Meadows");
  await nodes.eventually(async () => expect(await titleOn(node)).toBe("Meadows"));
});

/** The content of all files that a node reads. */
async function digestOf(directory: string): Promise<string> {
  const hash = createHash("sha256");
  const paths = await readdir(directory, { recursive: true, withFileTypes: true });
  const names = paths.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  for (const name of names.toSorted()) {
    if (/(lock|-shm|-wal)$/.test(name) || name.includes("/blobs/")) continue;
    hash.update(`${name}\n`).update(await readFile(name));
  }
  return hash.digest("hex");
}

test("one node of three becomes the only voter of a new cluster, and does not mix with the others, which live", async () => {
  const nodes = await formed();
  await expect(prepareRecovery({ directory: nodes.directory(9) })).rejects.toMatchObject({ code: "not_found" });
  // The node runs.
  await expect(prepareRecovery({ directory: nodes.directory(1) })).rejects.toMatchObject({ code: "conflict" });
  const before = await (await nodes.connect()).store.scan(every);
  for (const nodeId of [1, 2, 3]) await nodes.stop(nodeId);
  const directory = nodes.directory(2);
  const untouched = await digestOf(directory);

  const first = await prepareRecovery({ directory });
  expect(first.preview).toMatchObject({
    nodeId: 2,
    membership: { voters: [1, 2, 3] },
    blobCount: 1,
    missing: { blobCount: 0 },
  });
  await expect(prepareRecovery({ directory })).rejects.toMatchObject({ code: "conflict" });
  await first.discard();
  expect(await digestOf(directory)).toBe(untouched);

  const recovered = await (await prepareRecovery({ directory })).commit();
  expect(await readdir(recovered.oldFiles)).toEqual(["identity.json", "log", "state"]);
  const others = await Promise.all([nodes.start(1), nodes.start(3)]);
  const node = await nodes.start(2);
  expect(node.identity).toMatchObject({ nodeId: 2, clusterId: recovered.clusterId });
  const after = await node.store.scan(every);
  expect(after.entries).toEqual(before.entries);
  const { revision } = await node.store.write({ kind: "set", key: "new", value: new Uint8Array() });
  expect(revision).toBeGreaterThan(recovered.revision);
  const state = await node.controller.currentState();
  expect(state.membership).toMatchObject({ voters: [2], learners: [] });

  // The operator was wrong: the others continue as the old cluster.
  await others[0].store.write({ kind: "set", key: "old", value: new Uint8Array() });
  expect((await others[1].store.get({ key: "new" })).entry).toBeUndefined();
  expect((await node.store.get({ key: "old" })).entry).toBeUndefined();
  const old = await others[0].controller.currentState();
  expect(old).toMatchObject({ clusterId: first.preview.clusterId, membership: { voters: [1, 2, 3] } });
});
