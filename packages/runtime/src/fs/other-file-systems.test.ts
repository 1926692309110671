import { promises, realpathSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import timers from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { replaceFile, syncDirectory } from "./durable-file.ts";
import { copyFile, lacksFileModes } from "./file-modes.ts";
import { readFile, retryWhileHeld, retryWhileHeldSync, rm } from "./held-files.ts";
import { startSqlite } from "./native-code.ts";
import { realDirectory } from "./real-directory.ts";

let directory = "";
let path = "";
beforeEach(async () => {
  directory = realpathSync(await promises.mkdtemp(join(tmpdir(), "aspen-file-systems-")));
  path = join(directory, "file");
});
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await promises.rm(directory, { recursive: true });
});

function failure(code: string, syscall = "open"): Error {
  return Object.assign(new Error(code), { code, syscall });
}

function fail(code: string): never {
  throw failure(code);
}

function changeOpenedFiles(change: (file: promises.FileHandle) => unknown): void {
  const { open } = promises;
  vi.spyOn(promises, "open").mockImplementation(async (...given) => {
    const file = await open(...given);
    await change(file);
    return file;
  });
  syncBuiltinESMExports();
}

test.each(["open", "rename", "readFile", "copyFile", "rm"] as const)("%s waits for a held file", async (call) => {
  vi.spyOn(promises, call).mockRejectedValueOnce(failure("EBUSY"));
  syncBuiltinESMExports();
  await replaceFile(path, "text");
  await copyFile(path, `${path}.copy`);
  await rm(path);
  expect(await readFile(`${path}.copy`, "utf8")).toBe("text");
});

test.each([
  ["linux", "EBUSY", "open", true],
  ["linux", "EACCES", "open", false],
  ["win32", "EACCES", "open", true],
  ["win32", "EPERM", "unlink", true],
  ["win32", "EBUSY", "fsync", false],
] as const)("on %s, a lasting %s of %s is repeated and gets a remedy: %s", async (platform, code, syscall, isHeld) => {
  vi.spyOn(process, "platform", "get").mockReturnValue(platform);
  vi.spyOn(timers, "setTimeout").mockResolvedValue(undefined);
  syncBuiltinESMExports();
  const call = vi.fn<() => Promise<void>>(() => Promise.reject(failure(code, syscall)));
  const error = await retryWhileHeld(call).catch((cause: unknown) => cause);
  expect(error).toMatchObject({ code });
  expect([call.mock.calls.length > 1, String(error).includes("virus scanners")]).toEqual([isHeld, isHeld]);
});

test("a synchronous call waits for a held file", () => {
  let count = 0;
  expect(retryWhileHeldSync(() => ((count += 1) < 3 ? fail("EBUSY") : count))).toBe(3);
});

test("a binary that Linux cannot load gets a remedy", () => {
  vi.spyOn(process, "platform", "get").mockReturnValue("linux");
  expect(() => startSqlite(() => fail("ERR_DLOPEN_FAILED"))).toThrow("glibc 2.34");
  expect(() => startSqlite(() => fail("SQLITE_BUSY"))).toThrow(/^SQLITE_BUSY$/);
});

test("links are resolved also above a directory that does not exist yet", async () => {
  await promises.symlink(directory, path, "junction");
  expect(realDirectory(join(path, "a", "b"))).toBe(join(directory, "a", "b"));
});

describe.skipIf(process.platform === "win32")("with the calls of POSIX", () => {
  test.each(["nothing", "EPERM", "ENOTSUP"])("a disk without modes works if chmod answers %s", async (code) => {
    changeOpenedFiles(async (file) => {
      await file.chmod(0o777);
      vi.spyOn(file, "chmod").mockImplementation(async () => (code === "nothing" ? undefined : fail(code)));
    });
    await replaceFile(path, "secret");
    expect(await lacksFileModes(path)).toBe(true);
    expect(await promises.readdir(directory)).toEqual(["file"]);
  });

  test("a disk has modes if chmod works, even if new files are open to all", async () => {
    await promises.writeFile(path, "");
    changeOpenedFiles((file) => file.chmod(0o777));
    expect(await lacksFileModes(path)).toBe(false);
  });

  test("on a disk with modes, no secret is written into a file that stays open to others", async () => {
    await promises.writeFile(`${path}.new`, "");
    await promises.chmod(`${path}.new`, 0o666);
    changeOpenedFiles((file) => vi.spyOn(file, "chmod").mockRejectedValue(failure("EPERM")));
    await expect(replaceFile(path, "secret")).rejects.toMatchObject({ code: "EPERM" });
  });

  test("a file is copied although its mode cannot be", async () => {
    await promises.writeFile(path, "text");
    vi.spyOn(promises, "copyFile").mockRejectedValue(failure("EPERM"));
    syncBuiltinESMExports();
    await copyFile(path, `${path}.copy`);
    expect(await readFile(`${path}.copy`, "utf8")).toBe("text");
  });

  test("a directory that cannot be synced gets a remedy", async () => {
    changeOpenedFiles((file) => vi.spyOn(file, "sync").mockRejectedValue(failure("EINVAL", "fsync")));
    await expect(syncDirectory(directory)).rejects.toThrow("use a directory on a local disk");
  });
});
