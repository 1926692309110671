import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { AspenClient } from "@aspenjs/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const VALUE = new Uint8Array(50_000).fill(7);

async function failingTasks(client: AspenClient): Promise<string> {
  return JSON.stringify((await client.checkState({ withDetails: true })).details?.failingTasks ?? []);
}

function failDisk(): never {
  throw Object.assign(new Error("disk I/O error"), { code: "SQLITE_IOERR_READ" });
}

async function memoryNode() {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  await cluster.formWith({ config: { inlineValueBytesMax: 10_240 } }, 1);
  const client = await cluster.connect();
  await client.blobs.list();
  await client.store.write({ kind: "set", key: "film", value: VALUE });
  return { cluster, client, store: cluster.blobStoreOf(1) };
}

test("KBF1: a node whose blob catalog is damaged while it runs says so, and continues", async () => {
  const cluster = await DiskCluster.form(1);
  onTestFinished(() => cluster.dispose());
  const client = await cluster.connect();
  await client.blobs.add(VALUE, { tag: "film" });
  using catalog = new DatabaseSync(join(cluster.directory(1), "blobs", "catalog.sqlite"));
  catalog.exec("UPDATE checked_rows SET sum = sum + 1");
  await client.blobs.startVerification();
  await cluster.eventually(async () => expect(await failingTasks(client)).toMatch(/verification.+catalog.+damaged/));
  await expect(client.blobs.verification()).rejects.toMatchObject({ code: "corrupt" });
  expect(cluster.lines).toContainEqual({ nodeId: 1, message: "a background task fails" });
  await client.store.write({ kind: "set", key: "small", value: Uint8Array.of(1) });
  const limited = await cluster.connect(1, { access: "read", keyPrefixes: ["a/"] });
  expect(await failingTasks(limited)).toMatch(/verification of large values","reason":""/);
});

test("KBF1: a disk fault in the garbage collection is logged once, and listed until it works again", async () => {
  const { cluster, client, store } = await memoryNode();
  const failing = vi.spyOn(store.files, "removeOrphans").mockImplementation(failDisk);
  await cluster.eventually(() => expect(failing.mock.calls.length).toBeGreaterThan(1));
  expect(await failingTasks(client)).toMatch(/garbage collection.+disk I\/O error/);
  expect(cluster.lines.filter(({ message }) => message === "a background task fails")).toHaveLength(1);
  failing.mockRestore();
  await cluster.eventually(async () => expect(await failingTasks(client)).toBe("[]"));
});

test("KBF1: a blob that the disk cannot read counts as damaged", async () => {
  const { cluster, client, store } = await memoryNode();
  const failing = vi.spyOn(store, "verify").mockImplementation(failDisk);
  await client.blobs.startVerification();
  await cluster.eventually(async () => {
    expect(await client.blobs.verification()).toMatchObject([{ verification: { isRunning: false, damagedBlobs: 1 } }]);
  });
  expect(await failingTasks(client)).toMatch(/verification/);
  failing.mockRestore();
  await client.blobs.startVerification();
  await cluster.eventually(async () => expect(await failingTasks(client)).toBe("[]"));
});

test("KBF1: a disk fault in the repair of a large value is listed until the value is whole", async () => {
  const cluster = new MemoryCluster();
  onTestFinished(() => cluster.close());
  const config = { inlineValueBytesMax: 10_240 };
  await cluster.formWith({ config }, 1, 2, 3);
  const client = await cluster.connect();
  await client.blobs.list();
  await client.store.write({ kind: "set", key: "film", value: VALUE });
  await cluster.node(3).stop();
  await cluster.startNode(3, { config, keepsDisks: true, losesBlobs: true });
  const failing = vi.spyOn(cluster.blobStoreOf(3).catalog, "write").mockImplementation(failDisk);
  const pinned = await cluster.connectTo(3);
  await cluster.eventually(async () => expect(await failingTasks(pinned)).toMatch(/repair.+disk I\/O error/));
  failing.mockRestore();
  await cluster.eventually(async () => expect(await failingTasks(pinned)).toBe("[]"));
  expect(cluster.blobStoreOf(3).list()).toMatchObject([{ isComplete: true }]);
});

test("KBF1: a disk fault in an export is shown with the document, and the export continues afterwards", async () => {
  const { cluster, client, store } = await memoryNode();
  const failing = vi.spyOn(store.catalog, "find").mockImplementation(failDisk);
  await client.documents.create("shared", { exportedPrefixes: ["film"] });
  await cluster.eventually(async () => {
    expect(await client.documents.list()).toMatchObject([{ transfer: { problem: expect.stringContaining("I/O") } }]);
  });
  failing.mockRestore();
  await cluster.eventually(async () => expect((await client.documents.open("shared").list()).values).toHaveLength(1));
});
