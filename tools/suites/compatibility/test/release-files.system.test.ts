/** Files that releases have written. The data directory and the backup of 0.2.0 are of the same cluster. */
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { createGunzip } from "node:zlib";
import { openBlobStore } from "@aspenjs/blobs/fs";
import { connect, type AspenClient } from "@aspenjs/client/libp2p";
import type { AspenNode } from "@aspenjs/cluster";
import { openDefaultNode } from "@aspenjs/cluster/default";
import { readSecretFile } from "@aspenjs/data-directory/internal/fs";
import { examineDataDirectory, restoreBackup } from "@aspenjs/data-directory/fs";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { expect, onTestFinished, test } from "vitest";
import { releasedFile, scratchDirectory, unpack } from "./releases.ts";
import { expectCompactedText } from "./shared-text.ts";

const LARGE = "0123456789abcdef".repeat(70_000);
const LEASE_ID = 25;
const REVISION = 13;

const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

async function startNode(dataDirectory: string, secretFile: string): Promise<AspenNode> {
  const secret = await readSecretFile(secretFile);
  const node = await openDefaultNode({ dataDirectory, secret, listen: ["/ip4/127.0.0.1/tcp/0"] });
  onTestFinished(() => node.stop());
  await node.start();
  return node;
}

async function expectAllData({ store, blobs, documents }: AspenClient): Promise<void> {
  const { entries } = await store.scan({ range: { kind: "prefix", prefix: "" }, omitLargeValues: true });
  expect(Object.fromEntries(entries.map(({ key, value }) => [key, textOf(value)]))).toEqual({
    "grüße/🌲": "Bäume",
    "blob-tags/kept": "",
    large: "",
    leased: "held",
    plain: "second",
  });
  expect(textOf((await store.get({ key: "large" })).entry?.value) === LARGE).toBe(true);
  expect(entries.find(({ key }) => key === "plain")).toMatchObject({ createRevision: 2, modRevision: 3, version: 2 });
  expect((await store.getLease({ leaseId: LEASE_ID })).lease).toMatchObject({ leaseId: LEASE_ID });
  const tag = await blobs.tags.get("kept");
  expect(textOf(await buffer(await blobs.get(tag?.hash ?? "")))).toBe("a tagged blob");
  const notes = documents.open("notes");
  expect(textOf((await notes.get("title"))?.value)).toBe("Trees");
  // A removal changes the list of documents, which moves the old document to a row.
  await documents.ensure("other");
  await documents.remove("other");
  expect(await documents.list()).toMatchObject([{ name: "notes", isOwned: true }]);
  expect(textOf((await notes.get("title"))?.value)).toBe("Trees");
  await notes.put("title", "Forests");
  expect((await store.write({ kind: "set", key: "new", value: new Uint8Array() })).revision).toBeGreaterThan(REVISION);
}

test("release 0.2.0: a node starts on its data directory, accepts its ticket, and has all of its data", async () => {
  const directory = unpack("0.2.0", "data-directory.tar.gz");
  expect(await examineDataDirectory({ directory: join(directory, "node") })).toMatchObject({
    version: 2,
    findings: [],
  });
  const node = await startNode(join(directory, "node"), join(directory, "cluster.secret"));
  const ticket = readFileSync(join(directory, ".aspen/ticket"), "utf8").trim();
  await using client = await connect(ticket, { endpoint: node.addresses[0] ?? "" });
  await expectAllData(client);
});

test("release 0.2.0: its backup is restored with all of its data", async () => {
  const directory = scratchDirectory();
  await restoreBackup({ directory, source: createReadStream(releasedFile("0.2.0", "backup.gz")).pipe(createGunzip()) });
  const node = await startNode(directory, join(directory, "cluster.secret"));
  await using client = await connect(node.issueTicket({ access: "admin" }));
  await expectAllData(client);
});

test.each(["0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"])(
  "release %s: its document file has its values, and takes more",
  async (release) => {
    const path = join(unpack(release, "document.tar.gz"), "notes.aspendoc");
    const values = await openBlobStore({ directory: `${path}-values` });
    onTestFinished(() => values.close());
    const document = await openDocument({ path, values });
    onTestFinished(() => document.close());
    const read = () => Promise.all(["title", "gone", "photo"].map((key) => document.readText(key)));
    expect(await read()).toEqual(["Trees", undefined, LARGE.slice(0, 160_000)]);
    await document.put("title", "Forests");
    expect(await document.readText("title")).toBe("Forests");
    if (!["0.2.0", "0.3.0"].includes(release)) await expectCompactedText(document);
  },
);
