import { createReadStream } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pathToFileURL } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { addFile, openBlobStore } from "../src/fs/index.ts";
import { addDirectoryStream, blobCid, readCollection, type BlobStore, type BlobStoreOptions } from "../src/index.ts";
import { Blake3, BlobHasher, DirectoryHasher } from "../src/internal.ts";
import { createMemoryBlobStore } from "../src/memory/index.ts";

const REFUSED = { code: "invalid_request" };
const REPORT = "item,count\noak,3\n".repeat(500);
const CONTENT = Buffer.from(Array.from({ length: 2_500_000 }, (_, index) => index % 251));

/** Yields the content in one buffer, which it overwrites for each chunk, as a loop around `file.read` does. */
async function* inOneBuffer(content: Buffer, chunkBytes: number): AsyncGenerator<Buffer> {
  const buffer = Buffer.alloc(chunkBytes);
  for (let offset = 0; offset < content.byteLength; offset += chunkBytes) {
    yield buffer.subarray(0, content.copy(buffer, 0, offset));
    buffer.fill(0);
  }
}

describe.each([
  ["in a directory", (directory: string, options: object) => openBlobStore({ directory, ...options })],
  ["in memory", (_directory: string, options: object) => createMemoryBlobStore(options)],
])("a store %s", (_name, open) => {
  async function createStore(options: Partial<BlobStoreOptions> = {}): Promise<{ store: BlobStore; path: string }> {
    const directory = await mkdtemp(join(tmpdir(), "aspen-blob-arguments-"));
    const store = await open(join(directory, "store"), { graceMs: 0, ...options });
    onTestFinished(() => store.close().then(() => rm(directory, { recursive: true })));
    const path = join(directory, "report.csv");
    await writeFile(path, REPORT);
    return { store, path };
  }

  test("rejects text and streams of text, and leaves the tag where it was", async () => {
    const { store, path } = await createStore();
    const { hash } = await addFile(store, pathToFileURL(path), { tag: "report" });
    for (const source of [() => createReadStream(path, "utf8"), () => Readable.from(REPORT), () => REPORT]) {
      await expect(store.add(source(), { tag: "report" })).rejects.toMatchObject(REFUSED);
      await expect(addDirectoryStream(store, source(), { tag: "report" })).rejects.toMatchObject(REFUSED);
    }
    expect([store.tags.get("report")?.hash, store.list().length]).toEqual([hash, 1]);
  });

  test("stores a File, its stream and a source that reuses one buffer as their bytes", async () => {
    const { store } = await createStore();
    const file = new File([CONTENT], "film.mkv");
    const { hash } = await store.add(CONTENT);
    for (const source of [file, file.stream(), inOneBuffer(CONTENT, 70_000)]) {
      expect(await store.add(source)).toMatchObject({ hash });
      expect(CONTENT.equals(await store.read(hash))).toBe(true);
    }
  });

  test("stores a directory whose stream reuses one buffer within the index", async () => {
    const { store } = await createStore();
    const stream = Buffer.from('{"aspenDirectory":1,"files":[{"name":"trees","size":11}]}\noak elm ash');
    const { hash } = await addDirectoryStream(store, inOneBuffer(stream, 8));
    const [child] = await readCollection(store, hash);
    expect([child.name, Buffer.from(await store.read(child.hash)).toString()]).toEqual(["trees", "oak elm ash"]);
  });

  test("keeps the blobs that a hold or the application names in another spelling", async () => {
    const references: { hash: string; format: "raw" }[] = [];
    const { store } = await createStore({ references: () => references });
    const [held, named] = [await store.add(Buffer.from("oak")), await store.add(Buffer.from("elm"))];
    store.hold().protect({ hash: blobCid(held), format: "raw" });
    references.push({ hash: named.hash.toUpperCase(), format: "raw" });
    expect(await store.collectGarbage()).toMatchObject({ removedBlobs: 0, keptBlobs: 2 });
  });

  test("removes nothing if the application's references are bare hashes", async () => {
    const hashes: string[] = [];
    const { store } = await createStore({ references: () => hashes });
    hashes.push((await store.add(Buffer.from("oak"))).hash);
    await expect(store.collectGarbage()).rejects.toMatchObject(REFUSED);
    expect(store.list()).toHaveLength(1);
  });
});

test("the hashers reject text, and do not hash it as empty content", () => {
  for (const hasher of [new BlobHasher(new Blake3()), new DirectoryHasher(new Blake3())]) {
    expect(() => hasher.update(REPORT)).toThrow(expect.objectContaining(REFUSED));
  }
});
