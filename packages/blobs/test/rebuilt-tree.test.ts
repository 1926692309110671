import { mkdtemp, readdir, rm, truncate } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openBlobStore } from "../src/fs/index.ts";

test.each([truncate, rm])("several callers rebuild one hash tree at once (%#)", async (damage) => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-tree-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const store = await openBlobStore({ directory });
  onTestFinished(() => store.close());
  const { hash } = await store.add(new Uint8Array(100_000));
  const tree = (await readdir(directory, { recursive: true })).find((name) => name.endsWith(".outboard"));
  await damage(join(directory, tree ?? "none"));
  expect(await Promise.all([1, 2, 3, 4].map(() => store.verify(hash)))).toEqual([0, 0, 0, 0]);
  expect(await store.read(hash)).toHaveLength(100_000);
});
