import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { AspenClient, BackupOptions } from "@aspenjs/client";
import { connect } from "@aspenjs/client/libp2p";
import { ClusterSecret, readBackup, type BackupOmissions } from "@aspenjs/protocol";
import { afterEach, expect, test } from "vitest";
import { restoreBackup } from "@aspenjs/data-directory/fs";
import { openDefaultNode } from "../src/default/index.ts";
import { DiskCluster } from "./disk-cluster.ts";

const FILM = new Uint8Array(1_100_000).fill(1);
const PICTURE = new Uint8Array(50_000).fill(2);
const OMITTED = [{ keyCount: 1, keys: [{ document: "notes", key: "picture" }] }];
let cluster: DiskCluster;
afterEach(() => cluster.dispose());

async function backUp(client: AspenClient, options: BackupOptions = {}) {
  const omitted: BackupOmissions[] = [];
  const chunks: Uint8Array[] = [];
  for await (const chunk of client.backup({ ...options, onOmitted: (keys) => omitted.push(keys) })) chunks.push(chunk);
  let blobCount = 0;
  for await (const item of readBackup(Readable.from(chunks))) if (item.kind === "blob") blobCount += 1;
  return { chunks, omitted, blobCount };
}

async function loseBlobs(...nodeIds: readonly number[]): Promise<void> {
  for (const nodeId of nodeIds) await cluster.stop(nodeId);
  for (const nodeId of nodeIds) await cluster.loseBlobs(nodeId);
  for (const nodeId of nodeIds) await cluster.start(nodeId);
}

test("KK4: a backup fetches the content of a document that its node has lost, and names what no member has", async () => {
  cluster = await DiskCluster.form(1, 2, 3);
  const { documents } = await cluster.connect();
  await documents.create("notes");
  await documents.open("notes").put("picture", PICTURE);
  // Only the node that took the write has the content at first.
  for (const nodeId of [1, 2]) {
    const notes = (await cluster.connect(nodeId)).documents.open("notes");
    await cluster.eventually(async () => expect(await notes.get("picture")).toBeDefined());
  }
  await loseBlobs(1);
  expect(await backUp(await cluster.connect(1))).toMatchObject({ omitted: [], blobCount: 1 });
  await loseBlobs(1, 2, 3);
  expect(await backUp(await cluster.connect(1))).toMatchObject({ omitted: OMITTED, blobCount: 0 });
  const message = "a backup lacks content of documents that no reachable member has";
  expect(cluster.lines).toContainEqual({ nodeId: 1, message });
});

test("a backup without lost values restores the rest, and the new cluster reports them until they are written", async () => {
  cluster = await DiskCluster.form(1);
  const before = await cluster.connect();
  await before.store.write({ kind: "set", key: "film", value: FILM });
  await before.documents.create("notes");
  await before.documents.open("notes").put("picture", PICTURE);
  await loseBlobs(1);
  const damaged = await cluster.connect();
  await damaged.store.write({ kind: "set", key: "song", value: FILM.subarray(1) });
  const { chunks, omitted } = await backUp(damaged, { skipLostValues: true });

  const directory = join(cluster.directory(1), "..", "restored");
  await restoreBackup({ directory, source: Readable.from(chunks) });
  const secret = ClusterSecret.parse(await readFile(join(directory, "cluster.secret"), "utf8"));
  const node = await openDefaultNode({ dataDirectory: directory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  try {
    await node.start();
    await using client = await connect(node.issueTicket({ access: "admin" }));
    const song = (await client.store.get({ key: "song" })).entry?.value;
    expect(Buffer.compare(song ?? Buffer.of(), FILM.subarray(1))).toBe(0);
    await cluster.eventually(async () => {
      expect((await client.checkState({ withDetails: true })).details).toMatchObject({ lostKeys: ["film"] });
    });
    await expect(client.store.get({ key: "film" })).rejects.toMatchObject({ code: "corrupt" });
    await expect(client.documents.open("notes").get("picture", { deadlineMs: 2_000 })).rejects.toMatchObject({
      code: "corrupt",
    });
    await expect(backUp(client)).rejects.toThrow(/"film".+--skip-lost-values/);
    await client.store.write({ kind: "set", key: "film", value: FILM });
    expect(await backUp(client)).toMatchObject({ omitted: OMITTED, blobCount: 2 });
    await client.documents.open("notes").put("picture", PICTURE);
    expect(await backUp(client)).toMatchObject({ omitted: [], blobCount: 3 });
  } finally {
    await node.stop();
  }
  expect(omitted).toEqual(OMITTED);
});
