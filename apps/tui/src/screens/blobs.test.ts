import { AspenError } from "@aspenjs/runtime";
import { expect, test, vi } from "vitest";
import type { AspenClient, BlobTag } from "@aspenjs/client";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";

const HASHES = ["a", "b", "c"].map((digit) => digit.repeat(64));
const BYTES = 5 * 1_048_576;

/** Three blobs, of which node 3 has no copy. */
function memoryBlobs(): AspenClient["blobs"] {
  const hashes = new Set(HASHES);
  const tags = new Map<string, BlobTag>();
  const keysOf = (hash: string) => [...tags.values()].filter((tag) => tag.hash === hash).length;
  const blobOf = (hash: string) => ({ hash, byteLength: BYTES, keyCount: keysOf(hash) });
  const unsupported = (): Promise<never> => Promise.reject(new AspenError("unsupported", "not in memory"));
  return {
    add: unsupported,
    get: async () => ({
      byteLength: BYTES,
      async *[Symbol.asyncIterator]() {
        yield Buffer.from("Once upon a time é").subarray(0, -1);
      },
    }),
    getDirectory: unsupported,
    ticket: unsupported,
    startVerification: unsupported,
    verification: unsupported,
    list: async ({ after = "" } = {}) => {
      const items = [...hashes].filter((hash) => hash > after);
      return { items: items.map((hash) => ({ ...blobOf(hash), state: "complete" })), isTruncated: false };
    },
    status: async (hash) => {
      if (!hashes.has(hash)) return undefined;
      const copies = [1, 2, 3].map((nodeId) => ({ nodeId, state: nodeId === 3 ? undefined : ("complete" as const) }));
      return { ...blobOf(hash), copies };
    },
    delete: async (hash) => void hashes.delete(hash),
    collect: async ({ isDryRun = false } = {}) => {
      const removed = [...hashes].filter((hash) => keysOf(hash) === 0);
      if (!isDryRun) for (const hash of removed) hashes.delete(hash);
      const removedBytes = removed.length * BYTES;
      return [{ nodeId: 1, removedBlobs: removed.length, removedBytes, keptBlobs: hashes.size }];
    },
    tags: {
      set: async (name, hash) => {
        const tag = { name, hash, byteLength: BYTES };
        tags.set(name, tag);
        return tag;
      },
      get: async (name) => tags.get(name),
      list: async () => ({ items: [...tags.values()], isTruncated: false }),
      delete: async (name) => tags.delete(name),
    },
  };
}

test("blobs are shown with their copies, tagged, deleted and collected after a question", async () => {
  const memory = await MemoryDashboard.start({ client: { blobs: memoryBlobs() } });
  await memory.press("8");
  expect(memory.text).toMatch(/^a{12} 5\.0M +0 +2\+\? .*│ a{29}$/m);
  expect(memory.text).toContain("no answer 3 (db-3)");
  await memory.press("enter");
  expect(memory.text).toMatch(/5\.0 MiB, of which.*\nOnce upon a time/);
  await memory.press("esc", "t");
  expect(memory.text).not.toContain("Tag a blob");
  await memory.press("w", "t");
  await memory.type("films/1");
  await memory.press("enter");
  expect(memory.text).toContain("films/1 names blob aaaaaaaaaaaa, which stays");
  await memory.press("y");
  expect(memory.text).toMatch(/^a{12} 5\.0M +1 +2\+\? films\/1/m);
  await memory.press("x");
  expect(memory.text).toContain("tags or keys name this blob");
  await memory.press("down", "x");
  expect(memory.text).toContain("Deletes 5.0 MiB from all members. This cannot be undone.");
  await memory.press("y");
  expect(memory.text).not.toMatch(/^b{12}/m);
  await memory.press("c");
  expect(memory.text).toContain("Node 1 (db-1) removes 1 blob, 5.0 MiB.");
  await memory.press("y");
  expect(memory.text).not.toMatch(/^c{12}/m);
  await memory.press("home", "u", "enter", "y");
  expect(memory.text).toMatch(/^a{12} 5\.0M +0/m);
});

test("the screen opens at a blob, and fits small terminals", async () => {
  const memory = await MemoryDashboard.start({ client: { blobs: memoryBlobs() }, columns: 40, rows: 10 });
  await memory.press(":");
  await memory.type(`blobs ${HASHES[1]}`);
  await memory.press("enter");
  expect(memory.text).toMatch(/^b{12}/m);
  expect(memory.text).not.toMatch(/^a{12}/m);
  for (const line of memory.lines) expect(line.length).toBeLessThanOrEqual(40);
});

test("a small blob is read without a range, which would end behind it", async () => {
  const blobs = memoryBlobs();
  const get = vi.spyOn(blobs, "get");
  vi.spyOn(blobs, "status").mockImplementation(async (hash) => ({ hash, byteLength: 10, keyCount: 0, copies: [] }));
  const memory = await MemoryDashboard.start({ client: { blobs } });
  await memory.press("8", "enter");
  expect(get.mock.calls.map(([, range]) => range)).toEqual([{}]);
});
