import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { PartialFile } from "../src/fs/content/partial-file.ts";
import { openBlobStore } from "../src/fs/open-blob-store.ts";
import { limits } from "../src/limits.ts";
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
