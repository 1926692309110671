import promises, { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createFile, makeDirectory, replaceFile } from "./durable-file.ts";

const PERMISSION_BITS = 0o777;

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-durable-file-"));
});
afterEach(() => rm(directory, { recursive: true }));

test("AF1: replaceFile replaces the whole content and leaves no other file", async () => {
  const path = join(directory, "file");
  await replaceFile(path, "a long first content");
  await replaceFile(path, "second");
  expect(await readFile(path, "utf8")).toBe("second");
  expect(await readdir(directory)).toEqual(["file"]);
});

test("a file that cannot be replaced leaves no staged file", async () => {
  await makeDirectory(join(directory, "taken"));
  await expect(replaceFile(join(directory, "taken"), "a secret")).rejects.toThrow("EISDIR");
  expect(await readdir(directory)).toEqual(["taken"]);
});

test("on Windows, a file that a reader has open is replaced when the reader is done", async () => {
  const path = join(directory, "file");
  vi.spyOn(process, "platform", "get").mockReturnValue("win32");
  vi.spyOn(promises, "rename").mockRejectedValueOnce(Object.assign(new Error("in use"), { code: "EPERM" }));
  syncBuiltinESMExports();
  try {
    await replaceFile(path, "new");
  } finally {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  }
  expect(await readFile(path, "utf8")).toBe("new");
});

test("a staged file left by a crash is replaced, with its mode", async () => {
  const path = join(directory, "file");
  await writeFile(`${path}.new`, "half of a longer content that was never finis");
  await chmod(`${path}.new`, 0o644);
  await replaceFile(path, "whole");
  expect(await readFile(path, "utf8")).toBe("whole");
  expect((await stat(path)).mode & PERMISSION_BITS).toBe(0o600);
});

test("one of several concurrent createFile calls succeeds, and its content remains", async () => {
  const path = join(directory, "file");
  const created = await Promise.all(Array.from({ length: 20 }, (_, writer) => createFile(path, `writer ${writer}`)));
  expect(created.filter(Boolean)).toHaveLength(1);
  expect(await readFile(path, "utf8")).toBe(`writer ${created.indexOf(true)}`);
  expect(await readdir(directory)).toEqual(["file"]);
});

test.skipIf(process.platform !== "linux")("a file system without new directories is an error", async () => {
  await expect(makeDirectory("/proc/aspen")).rejects.toThrow("ENOENT");
  await writeFile(join(directory, "file"), "");
  await expect(makeDirectory(join(directory, "file", "a"))).rejects.toThrow("EEXIST");
});

test.skipIf(process.platform === "win32")("AF2: each directory that gets a new name is synced", async () => {
  const { open } = promises;
  const synced: string[] = [];
  vi.spyOn(promises, "open").mockImplementation(async (path, ...rest) => {
    const handle = await open(path, ...rest);
    vi.spyOn(handle, "sync").mockImplementation(async () => void synced.push(String(path)));
    return handle;
  });
  syncBuiltinESMExports();
  try {
    await makeDirectory(join(directory, "a", "b"));
  } finally {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  }
  expect(synced.toSorted()).toEqual([directory, join(directory, "a")]);
});

test("AF3: only the owner can enter a created directory; existing directories keep their mode", async () => {
  await chmod(directory, 0o755);
  await makeDirectory(join(directory, "a", "b"));
  await makeDirectory(join(directory, "a", "b"));
  expect((await stat(join(directory, "a"))).mode & PERMISSION_BITS).toBe(0o700);
  expect((await stat(join(directory, "a", "b"))).mode & PERMISSION_BITS).toBe(0o700);
  expect((await stat(directory)).mode & PERMISSION_BITS).toBe(0o755);
});
