import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, type TestContext } from "vitest";
import { writeOutputFile, type OutputFileOptions } from "./output-file.ts";

const NOBODY = 65_534;
const isRoot = process.geteuid?.() === 0;
let directory = "";
let umask = 0;

beforeEach(async () => {
  umask = process.umask(0o027);
  directory = await fs.mkdtemp(join(tmpdir(), "aspen-output-"));
  const made = directory;
  onTestFinished(() => fs.rm(made, { recursive: true }));
});
afterEach(() => void process.umask(umask));

const at = (name: string): string => `${directory}/${name}`;
const textOf = (name: string): Promise<string> => fs.readFile(at(name), "utf8");
const modeOf = async (name: string): Promise<number> => (await fs.stat(at(name))).mode & 0o7777;
const write = (name: string, content: string | Uint8Array = "new", options: OutputFileOptions = {}): Promise<void> =>
  writeOutputFile(at(name), (file) => file.write(content), options);

function mount(context: TestContext, ...words: readonly string[]): void {
  const { status, stderr } = spawnSync("mount", words, { encoding: "utf8" });
  if (status !== 0) context.skip(`nothing can be mounted here: ${stderr}`);
  onTestFinished(() => void execFileSync("umount", ["-l", ...words.slice(-1)]));
}

test("a file keeps its content until the new one is complete, which nobody else can read meanwhile", async () => {
  await fs.writeFile(at("file"), "old");
  const failing = writeOutputFile(at("file"), async (file) => {
    await file.write("ne");
    const [, staged = ""] = await fs.readdir(directory);
    expect(await modeOf(staged)).toBe(0o600);
    throw new Error("the source has failed");
  });
  await expect(failing).rejects.toThrow("the source has failed");
  expect([await textOf("file"), await fs.readdir(directory)]).toEqual(["old", ["file"]]);
});

test("a new file follows the umask, an existing one keeps its mode and owner, and a private one is private", async () => {
  await write("file");
  expect(await modeOf("file")).toBe(0o640);
  if (isRoot) await fs.chown(at("file"), NOBODY, NOBODY);
  const { uid, gid } = await fs.stat(at("file"));
  for (const mode of [0o600, 0o775]) {
    await fs.chmod(at("file"), mode);
    await write("file");
    expect(await modeOf("file")).toBe(mode);
  }
  await write("file", "secret", { isPrivate: true });
  expect(await modeOf("file")).toBe(0o600);
  expect(await fs.stat(at("file"))).toMatchObject({ uid, gid });
});

test("symbolic links are followed, also to a file that does not exist yet", async () => {
  await fs.mkdir(at("deep/inner"), { recursive: true });
  await fs.symlink("deep/inner", at("shortcut"));
  await fs.symlink("shortcut/../target", at("link"));
  for (const content of ["first", "second"]) {
    await write("link", content);
    expect(await textOf("deep/target")).toBe(content);
  }
  expect((await fs.lstat(at("link"))).isSymbolicLink()).toBe(true);
});

test("all names of a file get the new content", async () => {
  await fs.writeFile(at("file"), "old");
  await fs.link(at("file"), at("other"));
  for (const content of ["longer than before", "short", ""]) {
    await write("file", content);
    expect(await textOf("other")).toBe(content);
  }
  await write("file", "secret", { isPrivate: true });
  expect([await modeOf("other"), await fs.readdir(directory)]).toEqual([0o600, ["file", "other"]]);
});

test("a writable file in a read-only directory is written", async () => {
  await fs.writeFile(at("file"), "old");
  await fs.chmod(at("file"), 0o666);
  await fs.chmod(directory, 0o555);
  if (isRoot) process.seteuid?.(NOBODY);
  try {
    await write("file");
    await expect(write("another")).rejects.toThrow("lacks the permission");
  } finally {
    if (isRoot) process.seteuid?.(0);
    await fs.chmod(directory, 0o700);
  }
  expect(await textOf("file")).toBe("new");
});

test("a file that is a mount point is written, and stays whole if its disk is too small", async (context) => {
  await fs.mkdir(at("disk"));
  mount(context, "-t", "tmpfs", "-o", "size=64k", "none", at("disk"));
  await Promise.all(["disk/file", "mounted"].map((name) => fs.writeFile(at(name), "old")));
  mount(context, "--bind", at("disk/file"), at("mounted"));
  await expect(write("mounted", new Uint8Array(100_000))).rejects.toMatchObject({ code: "ENOSPC" });
  expect(await textOf("disk/file")).toBe("old");
  await write("mounted");
  expect([await textOf("disk/file"), await fs.readdir(directory)]).toEqual(["new", ["disk", "mounted"]]);
});

test.each(["a".repeat(255), "語".repeat(85)])("the longest name is accepted: %#", async (name) => {
  await write(name);
  expect([await textOf(name), await fs.readdir(directory)]).toEqual(["new", [name]]);
});

test("a path that cannot be written is refused with its cause, before any content is made", async () => {
  await fs.symlink("loop", at("loop"));
  await write("file", "old");
  const causes = {
    ".": "names a directory",
    "new/": "names a directory",
    "missing/file": "does not exist",
    "file/below": "not a directory",
    loop: "form a loop",
    ["a".repeat(256)]: "too long",
  };
  for (const [name, cause] of Object.entries(causes)) {
    const writing = writeOutputFile(at(name), () => Promise.reject(new Error("not refused")));
    await expect(writing).rejects.toMatchObject({ code: "invalid_request", message: expect.stringContaining(cause) });
  }
  await expect(write("file", "new", { isNew: true })).rejects.toThrow("exists already");
  expect([await textOf("file"), await fs.readdir(directory)]).toEqual(["old", ["file", "loop"]]);
});

test("a descriptor is written where it stands, and stays open", async () => {
  await using log = await fs.open(at("log"), "w");
  await log.write("before ");
  await writeOutputFile(`/dev/fd/${log.fd}`, (file) => file.write("data"));
  await log.write(" after");
  expect(await textOf("log")).toBe("before data after");
});

test("a pipe gets all content, and the wait for its reader can be ended", async () => {
  execFileSync("mkfifo", [at("pipe")]);
  const content = "x".repeat(1_000_000);
  const [, read] = await Promise.all([write("pipe", content), textOf("pipe")]);
  expect(read).toHaveLength(content.length);
  await expect(write("pipe", content, { signal: AbortSignal.abort() })).rejects.toMatchObject({ name: "AbortError" });

  const stopping = new AbortController();
  const writing = write("pipe", content, { signal: stopping.signal });
  await using slowReader = await fs.open(at("pipe"), "r");
  await slowReader.read(Buffer.alloc(1));
  stopping.abort();
  await expect(writing).rejects.toMatchObject({ name: "AbortError" });
  expect((await fs.stat(at("pipe"))).isFIFO()).toBe(true);
});
