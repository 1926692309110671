import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { openBlobStore } from "../src/fs/open-blob-store.ts";
import { createMemoryBlobStore } from "../src/memory/create-memory-blob-store.ts";
import type { BlobStore } from "../src/store/blob-store.ts";
import { blobStoreCases } from "../src/testing/blob-store-cases.ts";

describe("in memory", () => {
  for (const { name, run } of blobStoreCases) {
    test(name, () => run({ open: (options) => Promise.resolve(createMemoryBlobStore(options)) }));
  }

  test("a source may use one `Buffer` for all of its pieces", async () => {
    const buffer = Buffer.alloc(2);
    async function* pieces(): AsyncGenerator<Uint8Array, undefined> {
      for (const byte of [1, 2]) yield buffer.fill(byte);
    }
    const store = createMemoryBlobStore();
    const { hash } = await store.add(pieces());
    expect([...(await store.read(hash))]).toEqual([1, 1, 2, 2]);
  });
});

describe("on the disk", () => {
  const directories: string[] = [];
  const stores: BlobStore[] = [];
  afterEach(async () => {
    for (const store of stores.splice(0)) await store.close();
    for (const directory of directories.splice(0)) await rm(directory, { recursive: true });
  });
  for (const { name, run } of blobStoreCases) {
    test(name, () =>
      run({
        open: async (options) => {
          const directory = await mkdtemp(join(tmpdir(), "aspen-blobs-"));
          directories.push(directory);
          const store = await openBlobStore({ directory, ...options });
          stores.push(store);
          return store;
        },
      }),
    );
  }
});

test("lists without a limit have all blobs and tags, also beyond one page of the catalog", async () => {
  const store = createMemoryBlobStore();
  await Promise.all(Array.from({ length: 1_200 }, (_, number) => store.add(Buffer.from(String(number)))));
  expect([store.list(), store.tags.list(), store.list({ limit: 5 })].map(({ length }) => length)).toEqual([
    1_200, 1_200, 5,
  ]);
});
