import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { AspenError } from "@aspenjs/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { encodeNames } from "../src/collections/collection-names.ts";
import { readCollection } from "../src/collections/collections.ts";
import { encodeSequence } from "../src/collections/hash-sequence.ts";
import { openBlobStore } from "../src/fs/open-blob-store.ts";
import { addDirectory, addFile, exportCollection, exportFile } from "../src/fs/paths.ts";
import type { BlobStore } from "../src/store/blob-store.ts";
import { sampleContent } from "../src/testing/sample-content.ts";

const large = sampleContent(18 * 1_048_576 + 7);
let directory: string;
let store: BlobStore;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-blob-paths-"));
  store = await openBlobStore({ directory: join(directory, "store") });
  await mkdir(join(directory, "tree", "inner"), { recursive: true });
  await writeFile(join(directory, "tree", "b"), "small");
  await writeFile(join(directory, "tree", "inner", "large"), large);
  await writeFile(join(directory, "tree", "inner", "empty"), "");
  await symlink(join(directory, "store"), join(directory, "tree", "link"), "junction");
});

afterAll(async () => {
  await store.close();
  await rm(directory, { recursive: true });
});

const codeOf = async (call: Promise<unknown>): Promise<string> => {
  const error: unknown = await call.catch((caught: unknown) => caught);
  return error instanceof AspenError ? error.code : String(error);
};

test("a directory becomes a collection, and the collection the same directory", async () => {
  const { hash } = await addDirectory(store, join(directory, "tree"), { tag: "tree" });
  expect((await readCollection(store, hash)).map(({ name }) => name)).toEqual(["b", "inner/empty", "inner/large"]);
  const copy = join(directory, "copy");
  await exportCollection(store, hash, copy);
  expect((await readdir(copy, { recursive: true })).toSorted()).toEqual([
    "b",
    "inner",
    join("inner/empty"),
    join("inner/large"),
  ]);
  expect(Buffer.compare(await readFile(join(copy, "inner", "large")), large)).toBe(0);
});

test("a file of several spans has the hash of its content, by copy and by reference", async () => {
  const path = join(directory, "tree", "inner", "large");
  const copied = await addFile(store, path);
  const referenced = await addFile(store, path, { isReferenced: true });
  expect([copied.hash, referenced.hash]).toEqual(Array.from({ length: 2 }, () => copied.hash));
  expect((await store.add(large)).hash).toBe(copied.hash);
  expect(Buffer.compare(await store.read(copied.hash, { start: 17_000_000 }), large.subarray(17_000_000))).toBe(0);
});

test("WS3: a referenced file that has changed is reported, not read", async () => {
  const path = join(directory, "referenced");
  await writeFile(path, large.subarray(5));
  const { hash } = await addFile(store, path, { isReferenced: true });
  await writeFile(path, large.subarray(6));
  expect(await codeOf(store.read(hash))).toBe("corrupt");
  await writeFile(path, large.subarray(0, -5));
  await utimes(path, 1, 1);
  expect(await codeOf(store.read(hash))).toBe("corrupt");
});

test("a collection cannot write outside the target directory", async () => {
  const evil = await store.add(sampleContent(10));
  const collectionOf = async (...names: string[]): Promise<string> => {
    const meta = await store.add(encodeNames(names));
    return (await store.add(encodeSequence([meta.hash, ...names.map(() => evil.hash)]))).hash;
  };
  const target = join(directory, "target");
  for (const name of ["../evil", "/tmp/aspen-evil", "a/../../evil", "a\\..\\..\\evil"]) {
    expect(await codeOf(exportCollection(store, await collectionOf("fine", name), target))).toBe("invalid_request");
  }
  await mkdir(target, { recursive: true });
  expect(await readdir(target)).toEqual([]);
  await symlink(directory, join(target, "out"), "junction");
  expect(await codeOf(exportCollection(store, await collectionOf("out/evil"), target))).toBe("invalid_request");
  expect(await readdir(directory)).not.toContain("evil");
});

test("an export that fails leaves no file, and absent files are named", async () => {
  expect(await codeOf(exportFile(store, "0".repeat(64), join(directory, "none")))).toBe("not_found");
  expect(await codeOf(addFile(store, join(directory, "none")))).toBe("not_found");
  expect(await codeOf(addFile(store, directory))).toBe("invalid_request");
  expect((await readdir(directory)).filter((name) => name.endsWith(".partial"))).toEqual([]);
});

// On Windows, only an administrator may link to a file.
test.skipIf(IS_WINDOWS)("an export follows a link, and keeps the mode of the file", async () => {
  const path = join(directory, "private");
  await writeFile(path, "old", { mode: 0o600 });
  await symlink(path, `${path}-link`);
  await exportFile(store, (await store.add(Buffer.from("new"))).hash, `${path}-link`);
  expect([await readFile(path, "utf8"), (await stat(path)).mode & 0o777]).toEqual(["new", 0o600]);
});

// Windows allows no file with such a name.
test.skipIf(IS_WINDOWS)(
  "a name that a collection cannot have is left out only if the caller learns of it",
  async () => {
    const path = join(directory, "odd");
    await mkdir(path);
    for (const name of ["plain", "back\\slash"]) await writeFile(join(path, name), name);
    await expect(addDirectory(store, path)).rejects.toThrow("pass onOmitted");
    const omitted: string[] = [];
    const { hash } = await addDirectory(store, path, { onOmitted: ({ name }) => void omitted.push(name) });
    expect([(await readCollection(store, hash)).map(({ name }) => name), omitted]).toEqual([
      ["plain"],
      ["back\\slash"],
    ]);
  },
);

test("a store has one owner", async () => {
  expect(await codeOf(openBlobStore({ directory: join(directory, "store") }))).toBe("conflict");
});
