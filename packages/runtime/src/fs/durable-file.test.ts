import promises, { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { IS_WINDOWS, reportedMode } from "@aspenjs/helpers/windows";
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
  await expect(replaceFile(join(directory, "taken"), "a secret")).rejects.toThrow(IS_WINDOWS ? "EPERM" : "EISDIR");
  expect(await readdir(directory)).toEqual(["taken"]);
});

/**
 * Runs `work` with the rules of Windows: a directory can be opened for writing, and only such a handle can be flushed.
 * @param failures the error code that a call gets once, by its text
 * @returns the renames and flushes in their order
 */
async function onWindows(work: () => Promise<unknown>, failures = new Map<string, string>()): Promise<string[]> {
  const { open, rename } = promises;
  const calls: string[] = [];
  const note = (name: string, path: unknown, refusal?: string): void => {
    const call = `${name} ${relative(directory, String(path)) || "."}`;
    const code = refusal ?? failures.get(call);
    failures.delete(call);
    if (code !== undefined) throw Object.assign(new Error(code), { code });
    calls.push(call);
  };
  vi.spyOn(process, "platform", "get").mockReturnValue("win32");
  vi.spyOn(promises, "rename").mockImplementation(async (from, to) => {
    note("rename", to);
    await rename(from, to);
  });
  vi.spyOn(promises, "open").mockImplementation(async (path, flags, mode) => {
    const handle = await open(path, flags === "r+" ? "r" : flags, mode);
    vi.spyOn(handle, "sync").mockImplementation(async () => note("flush", path, flags === "r" ? "EPERM" : undefined));
    return handle;
  });
  syncBuiltinESMExports();
  try {
    await work();
    return calls;
  } finally {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  }
}

test("on Windows, a file that a reader has open is replaced when the reader is done", async () => {
  const path = join(directory, "file");
  await onWindows(() => replaceFile(path, "new"), new Map([["rename file", "EPERM"]]));
  expect(await readFile(path, "utf8")).toBe("new");
});

test("AF2: on Windows, a new directory and a rename are flushed before the call returns", async () => {
  expect(await onWindows(() => replaceFile(join(directory, "a", "file"), "new"))).toEqual([
    "flush .",
    `flush ${join("a", "file.new")}`,
    `rename ${join("a", "file")}`,
    "flush a",
  ]);
});

test("on Windows, a failed flush of a directory is an error, unless the directory cannot be flushed at all", async () => {
  const replace = (code: string) =>
    onWindows(() => replaceFile(join(directory, "file"), ""), new Map([["flush .", code]]));
  await expect(replace("EIO")).rejects.toThrow("EIO");
  expect(await replace("EISDIR")).toEqual(["flush file.new", "rename file"]);
});

test("a staged file left by a crash is replaced, with its mode", async () => {
  const path = join(directory, "file");
  await writeFile(`${path}.new`, "half of a longer content that was never finis");
  await chmod(`${path}.new`, 0o644);
  await replaceFile(path, "whole");
  expect(await readFile(path, "utf8")).toBe("whole");
  expect((await stat(path)).mode & PERMISSION_BITS).toBe(reportedMode(0o600));
});

test("one of several concurrent createFile calls succeeds, and its content remains", async () => {
  const path = join(directory, "file");
  const created = await Promise.all(Array.from({ length: 20 }, (_, writer) => createFile(path, `writer ${writer}`)));
  expect(created.filter(Boolean)).toHaveLength(1);
  expect(await readFile(path, "utf8")).toBe(`writer ${created.indexOf(true)}`);
  expect(await readdir(directory)).toEqual(["file"]);
});

test("a directory below a file is an error", async () => {
  await writeFile(join(directory, "file"), "");
  await expect(makeDirectory(join(directory, "file", "a"))).rejects.toThrow("EEXIST");
});

test.skipIf(IS_WINDOWS)("AF2: each directory that gets a new name is synced", async () => {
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
  expect((await stat(join(directory, "a"))).mode & PERMISSION_BITS).toBe(reportedMode(0o700));
  expect((await stat(join(directory, "a", "b"))).mode & PERMISSION_BITS).toBe(reportedMode(0o700));
  expect((await stat(directory)).mode & PERMISSION_BITS).toBe(reportedMode(0o755));
});
