import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { DiskCluster } from "./disk-cluster.ts";

const PRICE = "the price is 1000";
let cluster: DiskCluster;
afterEach(() => cluster.dispose());

async function textOn(nodeId: number, name: string, key: string): Promise<string | undefined> {
  const client = await cluster.connect(nodeId);
  const found = await client.documents.open(name).get(key, { deadlineMs: 3_000 });
  return found === undefined ? undefined : Buffer.from(found.value ?? []).toString();
}

/** Leaves node 1 running with a flipped bit in the value of `price`, which is not the newest entry. */
async function damagePrice(...nodeIds: readonly number[]): Promise<void> {
  cluster = await DiskCluster.form(...nodeIds);
  const { documents } = await cluster.connect();
  const { documentId } = await documents.create("notes");
  await documents.create("other");
  await documents.open("other").put("title", "Trees");
  await documents.open("notes").put("price", PRICE);
  await documents
    .open("notes")
    .write(Array.from({ length: 10 }, (_, at) => ({ kind: "put", key: `key/${at}`, value: Buffer.from("v") })));
  for (const nodeId of nodeIds) {
    await cluster.eventually(async () => expect(await textOn(nodeId, "notes", "key/9")).toBe("v"));
    await cluster.eventually(async () => expect(await textOn(nodeId, "notes", "price")).toBe(PRICE));
  }
  await cluster.stop(1);
  const path = join(cluster.directory(1), "documents", `${documentId}.sqlite`);
  const bytes = await readFile(path);
  for (let at = bytes.indexOf(PRICE); at >= 0; at = bytes.indexOf(PRICE)) bytes[at + 13] ^= 8;
  await writeFile(path, bytes);
  await cluster.start(1);
}

test("a member repairs its damaged copy from the others, and gives no wrong response meanwhile", async () => {
  await damagePrice(1, 2, 3);
  const responses = new Set<string | undefined>();
  await cluster.eventually(async () => responses.add(await textOn(1, "notes", "price")));
  expect([...responses]).toEqual([PRICE]);
  expect(await textOn(1, "notes", "key/7")).toBe("v");
});

test("a node alone rejects the damaged value and its backup, and serves the rest", async () => {
  await damagePrice(1);
  await expect(textOn(1, "notes", "price")).rejects.toMatchObject({ code: "corrupt" });
  await expect(cluster.node(1).copyDocuments(cluster.directory(1))).rejects.toMatchObject({ code: "corrupt" });
  expect(await textOn(1, "other", "title")).toBe("Trees");
  await cluster.eventually(async () => expect(await textOn(1, "notes", "key/7")).toBe("v"));
  await expect(textOn(1, "notes", "price")).rejects.toMatchObject({ code: "corrupt" });
});

test("a large value that the blob store has lost is never reported as not found", async () => {
  cluster = await DiskCluster.form(1);
  const { documents } = await cluster.connect();
  await documents.create("notes");
  await documents.open("notes").put("film", new Uint8Array(50_000));
  await cluster.stop(1);
  await rm(join(cluster.directory(1), "blobs"), { recursive: true });
  await cluster.start(1);
  await expect(textOn(1, "notes", "film")).rejects.toMatchObject({ code: "corrupt" });
  await expect(textOn(1, "notes", "film")).rejects.not.toMatchObject({ code: "not_found" });
});
