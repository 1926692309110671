import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openBlobStore } from "../src/fs/open-blob-store.ts";

test("WG3: the time since which a blob is unused outlasts the process, and ends when it is used again", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-unused-"));
  const now = vi.spyOn(Date, "now");
  onTestFinished(() => (now.mockRestore(), rm(directory, { recursive: true })));
  const lengthsAt = async (wallMs: number, work = async (_store): Promise<unknown> => undefined) => {
    now.mockReturnValue(wallMs);
    const store = await openBlobStore({ directory, graceMs: 100, references: () => [] });
    await work(store);
    await store.collectLongUnused();
    const contents = await Promise.all(store.list().map(({ hash }) => store.read(hash)));
    await store.close();
    return contents.map(({ byteLength }) => byteLength).sort((left, right) => left - right);
  };
  let held;
  await lengthsAt(1_000, async (store) => {
    [held] = await Promise.all([1, 2, 3, 50_000].map((length) => store.add(new Uint8Array(length))));
  });
  const useTwo = (store) => (store.hold().protect(held), store.add(new Uint8Array(2)));
  expect(await lengthsAt(1_099, useTwo)).toEqual([1, 2, 3, 50_000]);
  expect(await lengthsAt(1_100)).toEqual([1, 2]);
  expect(await lengthsAt(1_200)).toEqual([]);
});
