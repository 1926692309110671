import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { addDirectoryStream } from "../src/collections/add-directory-stream.ts";
import { encodeDirectoryIndex } from "../src/collections/directory-index.ts";
import { PartialFile } from "../src/fs/content/partial-file.ts";
import { openBlobStore } from "../src/fs/open-blob-store.ts";
import { limits } from "../src/limits.ts";
import { createMemoryBlobStore } from "../src/memory/create-memory-blob-store.ts";
import { remoteBlob } from "../src/testing/reception-cases.ts";
import { groupCountOf } from "../src/tree/geometry.ts";

test("WS4, WS5: a received blob is not complete when a sync in the background has failed", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-blobs-"));
  const store = await openBlobStore({ directory });
  // Linux reports a failed write once, so the sync at the end would succeed.
  const sync = vi.spyOn(PartialFile.prototype, "sync").mockRejectedValueOnce(new Error("EIO"));
  onTestFinished(async () => {
    sync.mockRestore();
    await store.close();
    await rm(directory, { recursive: true });
  });
  const byteLength = limits.unsyncedBytesMax + 1;
  const { hash, framesOf } = remoteBlob(new Uint8Array(byteLength));
  const groups = { start: 0, end: groupCountOf(byteLength) };
  const incoming = await store.receive(hash, byteLength);
  incoming.expect(groups);
  for (const frame of await framesOf(groups)) await incoming.write(frame);

  await expect(store.endReceiving(incoming)).rejects.toThrow("EIO");
  expect(store.status(hash)).toEqual({ kind: "partial", byteLength, syncedGroups: 0 });

  // What the system could not write may still be read from its cache, and would pass a verification.
  const again = await store.receive(hash, byteLength);
  expect(again.missing).toEqual([groups]);
  await store.endReceiving(again);
}, 60_000);

test("WS1: small blobs share a sync, all of them fail with it, and a rejected tag fails only its own blob", async () => {
  const store = createMemoryBlobStore();
  const sync = Promise.withResolvers<void>();
  const flush = vi.spyOn(store.catalog, "flush").mockReturnValueOnce(sync.promise);
  const first = store.add(Uint8Array.of(0));
  await vi.waitFor(() => expect(flush).toHaveBeenCalledTimes(1), 30_000);
  const later = Promise.allSettled([1, 2, 3].map((byte) => store.add(Uint8Array.of(byte))));
  await expect(store.add(Uint8Array.of(4), { tag: "" })).rejects.toMatchObject({ code: "invalid_request" });

  flush.mockRejectedValueOnce(new Error("EIO"));
  sync.resolve();
  await first;
  expect(await later).toEqual([1, 2, 3].map(() => ({ status: "rejected", reason: new Error("EIO") })));
  expect(flush).toHaveBeenCalledTimes(2);
});

test("WS1: a directory is not added if the sync of one of its files fails", async () => {
  const store = createMemoryBlobStore();
  vi.spyOn(store.catalog, "flush").mockRejectedValueOnce(new Error("EIO"));
  const index = encodeDirectoryIndex([{ name: "note", byteLength: 1, isExecutable: false }]);
  const adding = addDirectoryStream(store, Readable.from([index, Uint8Array.of(7)]), { tag: "notes" });
  await expect(adding).rejects.toThrow("EIO");
  expect(store.tags.get("notes")).toBeUndefined();
});

test("WS2: a blob keeps its files when only the sync of its record has failed", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-blobs-"));
  const store = await openBlobStore({ directory });
  onTestFinished(async () => {
    await store.close();
    await rm(directory, { recursive: true });
  });
  const content = new Uint8Array(2_000_000).fill(7);
  const { hash } = await store.add(content);
  vi.spyOn(store.catalog, "flush").mockRejectedValueOnce(new Error("EIO"));
  await expect(store.add(content)).rejects.toThrow("EIO");
  await using reader = await store.open(hash);
  expect(Buffer.concat(await Array.fromAsync(reader.stream())).equals(content)).toBe(true);
});
