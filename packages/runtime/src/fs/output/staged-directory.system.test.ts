import { spawnSync } from "node:child_process";
import callbackFs from "node:fs";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { stageOutputDirectory, type StagedDirectoryOptions } from "./staged-directory.ts";

/** Stands in for the file systems of macOS and Windows: names that fold to the same are one name. */
function foldNames(fold: (path: string) => string): void {
  const { open, mkdir } = fs;
  const { open: openDescriptor } = callbackFs;
  vi.spyOn(fs, "open").mockImplementation((path, flags, mode) => open(fold(String(path)), flags, mode));
  vi.spyOn(callbackFs, "open").mockImplementation((path, ...rest) => openDescriptor(fold(String(path)), ...rest));
  vi.spyOn(fs, "mkdir").mockImplementation((path, options) => mkdir(fold(String(path)), options));
  syncBuiltinESMExports();
}

let directory = "";
let umask = 0;
beforeEach(async () => {
  umask = process.umask(0o027);
  directory = await fs.mkdtemp(join(tmpdir(), "aspen-output-"));
});
afterEach(async () => {
  process.umask(umask);
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await fs.rm(directory, { recursive: true });
});

const at = (name: string): string => join(directory, name);
const modeOf = async (name: string): Promise<number> => (await fs.stat(at(name))).mode & 0o777;
const list = async (name: string): Promise<string[]> => (await fs.readdir(at(name), { recursive: true })).toSorted();

async function write(target: string, names: readonly string[], options?: StagedDirectoryOptions): Promise<void> {
  const files = names.map((name) => ({ name, isExecutable: name.endsWith("run") }));
  const staged = await stageOutputDirectory(at(target), files, options);
  for (const name of names) await fs.writeFile(join(staged.path, name), name);
  await staged.commit();
}

test("a new directory follows the umask, and may have the longest name", async () => {
  const name = "a".repeat(255);
  await write(name, ["bin/run", "text"]);
  const modes = await Promise.all(["", "bin", "bin/run", "text"].map((child) => modeOf(join(name, child))));
  expect(modes).toEqual([0o750, 0o750, 0o750, 0o640]);
  expect(await fs.readdir(directory)).toEqual([name]);
});

test("an empty directory is filled, and stays the same directory", async () => {
  await fs.mkdir(at("volume/lost+found"), { recursive: true, mode: 0o700 });
  await fs.symlink("volume", at("link"));
  const { ino, mode } = await fs.stat(at("volume"));
  // What an interrupted run has left does not count.
  await stageOutputDirectory(at("link"), [{ name: "text" }], { resumeKey: "key" });
  await write("link", ["bin/run", "text"], { resumeKey: "key" });
  expect(await fs.stat(at("volume"))).toMatchObject({ ino, mode });
  expect(await list("volume")).toEqual(["bin", "bin/run", "lost+found", "text"]);
});

test("a file that appears in the directory meanwhile is not replaced", async () => {
  const staged = await stageOutputDirectory(directory, [{ name: "text" }]);
  await fs.writeFile(at("text"), "theirs");
  await expect(staged.commit()).rejects.toThrow('contains "text"');
  expect(await fs.readFile(at("text"), "utf8")).toBe("theirs");
});

test("merging keeps the modes of the files that it replaces, and all other files", async () => {
  await write("tree", ["inner/old", "inner/key"]);
  await fs.chmod(at("tree/inner/key"), 0o600);
  await write("tree", ["inner/key", "inner/new"], { isMerged: true });
  expect(await list("tree")).toEqual(["inner", "inner/key", "inner/new", "inner/old"]);
  expect(await modeOf("tree/inner/key")).toBe(0o600);
});

test.each([
  [["README", "readme"], '"README" and "readme" for the same name'],
  [["DOCS/a", "docs/b"], '"DOCS" and "docs" for the same name'],
  [["DOCS/a", "docs"], '"DOCS" and "docs" for the same name'],
  [["caf\u00e9", "cafe\u0301"], "for the same name"],
  [["a", "a/b"], 'two entries "a"'],
])("names that collide are refused, and nothing is left: %j", async (names, message) => {
  foldNames((path) => directory + path.slice(directory.length).normalize("NFD").toLowerCase());
  await expect(write("out", names)).rejects.toThrow(message);
  expect(await list("")).toEqual([]);
});

test("a name that the file system only decomposes is not a collision", async () => {
  foldNames((path) => path.normalize("NFD"));
  await (await stageOutputDirectory(at("out"), [{ name: "caf\u00e9" }])).commit();
  expect(await list("out")).toEqual(["cafe\u0301"]);
});

test("content is synced before it gets its name, and many files at once", async (context) => {
  if (spawnSync("strace", ["-o", at("trace"), "true"]).status !== 0) context.skip("strace does not run here");
  const program = `
    import { stageOutputDirectory, writeOutputFile } from ${JSON.stringify(new URL("index.ts", import.meta.url))};
    await writeOutputFile("file", (file) => file.write("text"));
    for (const length of [2, 300]) {
      await (await stageOutputDirectory("of" + length, Array.from({ length }, (_, name) => ({ name: "" + name })))).commit();
    }`;
  const traced = ["-f", "--seccomp-bpf", "-o", "trace", "-e", "trace=fsync,syncfs,/^rename"];
  const run = spawnSync("strace", [...traced, process.execPath, "--input-type=module", "-e", program], {
    cwd: directory,
    encoding: "utf8",
    env: { PATH: process.env["PATH"], UV_USE_IO_URING: "0" },
  });
  expect(run.status, run.stderr).toBe(0);
  const calls = (await fs.readFile(at("trace"), "utf8")).match(/(?<=^\d+ +)(fsync|syncfs|rename)/gm);
  expect(calls?.join(" ")).toBe("fsync rename fsync fsync fsync fsync rename fsync syncfs rename fsync");
});
