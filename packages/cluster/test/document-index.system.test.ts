import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { examineDataDirectory, restoreBackup } from "@aspenjs/data-directory/fs";
import { afterEach, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

let cluster: DiskCluster;
afterEach(() => cluster.dispose());

const folder = () => join(cluster.directory(1), "documents");
const listAt = async (nodeId: number) => (await cluster.connect(nodeId)).documents.list();

async function formWithNotes(): Promise<string> {
  cluster = await DiskCluster.form(1, 2);
  const { documentId } = await cluster.node(1).documents.create("notes");
  await cluster.node(1).documents.open("notes").put("title", "Trees");
  await cluster.eventually(async () => expect(await listAt(2)).toMatchObject([{ entryCount: 1 }]));
  for (const nodeId of [1, 2]) await cluster.stop(nodeId);
  return documentId;
}

test("DP4: a write that only a crashed node has reaches the other, although the document is idle", async () => {
  await formWithNotes();
  await (await cluster.start(1)).documents.open("notes").put("alone", "1");
  // The files as a killed process leaves them.
  cpSync(folder(), `${folder()}.crashed`, { recursive: true });
  await cluster.stop(1);
  rmSync(folder(), { recursive: true });
  renameSync(`${folder()}.crashed`, folder());
  for (const nodeId of [1, 2]) await cluster.start(nodeId);
  await cluster.eventually(async () => expect(await listAt(2)).toMatchObject([{ entryCount: 2 }]));
});

test.each<[string, (path: string) => void]>([
  ["missing", (path) => rmSync(path)],
  ["overwritten", (path) => writeFileSync(path, "damage".repeat(1_000))],
  [
    "changed in one row",
    (path) => writeFileSync(path, readFileSync(path, "latin1").replace('"entryCount":1', '"entryCount":3'), "latin1"),
  ],
])("an index that is %s is computed again", async (_name, damage) => {
  await formWithNotes();
  damage(join(folder(), "index"));
  await cluster.start(1);
  expect(await listAt(1)).toMatchObject([{ entryCount: 1 }]);
});

test("a lost file comes back, although the document is idle", async () => {
  const name = `${await formWithNotes()}.sqlite`;
  rmSync(join(folder(), name));
  for (const nodeId of [1, 2]) await cluster.start(nodeId);
  await cluster.eventually(async () => expect(await listAt(1)).toMatchObject([{ entryCount: 1 }]));
  await cluster.stop(1);
  expect(readFileSync(join(folder(), name), "latin1")).toContain("Trees");
});

test("KK4: a backup has closed, open and unused documents, also if they have tickets", async () => {
  await formWithNotes();
  for (const nodeId of [1, 2]) await cluster.start(nodeId);
  const client = await cluster.connect();
  await (await client.documents.ensure("open")).put("title", "Forests");
  await (await client.documents.ensure("unused")).createTicket();
  const directory = cluster.directory(3);
  const { head } = await restoreBackup({ directory, source: client.backup() });
  expect(head.documentCount).toBe(3);
  expect(await examineDataDirectory({ directory })).toMatchObject({
    documents: { documentCount: 2, entryCount: 2 },
    findings: [],
  });
});
