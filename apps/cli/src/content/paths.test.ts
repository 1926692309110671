/** Every command that takes a path uses the shared code, whose own tests are in `@aspenjs/runtime`. */
import fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { afterEach, beforeEach, expect, test } from "vitest";
import { exportText } from "../../test/export-text.ts";
import { MemoryHost } from "../../test/memory-host.ts";

const LARGE = Buffer.alloc(2_000_000, "l");
let directory = "";
let host: MemoryHost;
/** Called before each piece of an upload but the first. */
let whileSending = (): Promise<unknown> => Promise.resolve();

const at = (name: string): string => join(directory, name);

async function run(...words: string[]): Promise<void> {
  expect(await host.run(...words)).toMatchObject({ exitCode: 0 });
}

async function* observed(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const piece of source) {
    yield piece;
    await whileSending();
  }
}

beforeEach(async () => {
  directory = await fs.mkdtemp(join(tmpdir(), "aspen-paths-"));
  host = new MemoryHost({ workingDirectory: directory });
  await fs.mkdir(at("folder"));
  await fs.writeFile(at("folder/large"), LARGE);
});
afterEach(() => fs.rm(directory, { recursive: true }));

// On Windows, only an administrator may link to a file.
test.skipIf(IS_WINDOWS).each([
  [["kv", "get", "small", "--file"], "text"],
  [["kv", "get", "large", "--file"], LARGE],
  [["kv", "export", "small"], exportText('{"key":"small","value":"text"}\n')],
  [["blob", "get", "large"], LARGE],
  [["doc", "get", "notes", "small", "--file"], "text"],
])("%j writes through a link, keeps the mode, and keeps its report out of the data", async (words, content) => {
  await run("kv", "put", "small", "text");
  await run("kv", "put", "large", "--file", "folder/large");
  await run("blob", "add", "folder/large", "--tag", "large");
  await run("doc", "create", "notes");
  await run("doc", "set", "notes", "small", "text");
  const name = "n".repeat(255);
  await fs.writeFile(at(name), "old", { mode: 0o600 });
  await fs.symlink(name, at("link"));
  await run(...words, "link");
  expect((await fs.readFile(at(name))).equals(Buffer.from(content))).toBe(true);
  expect((await fs.stat(at(name))).mode & 0o777).toBe(0o600);
  // No file can be created in /dev/fd, so a fault here cannot replace anything.
  expect((await host.run(...words, "/dev/fd/1")).outputBytes.equals(Buffer.from(content))).toBe(true);
});

// On Windows, only an administrator may link to a file.
test.skipIf(IS_WINDOWS)(
  "a copy of a document is the same through a link, and a name without room for its companions is refused",
  async () => {
    await fs.symlink("folder/notes.aspendoc", at("link.aspendoc"));
    await run("doc", "create", "link.aspendoc");
    const value = "v".repeat(10_000);
    await run("doc", "set", "link.aspendoc", "key", value);
    expect((await host.run("doc", "get", "folder/notes.aspendoc", "key", "-o", "raw")).output).toBe(value);
    expect((await fs.stat(at("link.aspendoc"))).mode & 0o777).toBe(0o600);
    const refused = await host.run("doc", "create", "n.aspendoc".padStart(255, "n"));
    expect(refused).toMatchObject({ exitCode: 1, errors: expect.stringContaining("choose a shorter name") });
    expect(await fs.readdir(directory)).toEqual(["folder", "link.aspendoc"]);
  },
);

// Windows has no such modes.
test.skipIf(IS_WINDOWS).each([
  [["kv", "export", "small"], 0o600],
  [["kv", "get", "small", "--file"], 0o644],
  [["kv", "get", "large", "--file"], 0o644],
  [["blob", "get", "large"], 0o644],
  [["doc", "get", "notes", "small", "--file"], 0o644],
])("%j makes a new file private, and only an export changes the mode of an old one", async (words, oldMode) => {
  await run("kv", "put", "small", "text");
  await run("kv", "put", "large", "--file", "folder/large");
  await run("blob", "add", "folder/large", "--tag", "large");
  await run("doc", "create", "notes");
  await run("doc", "set", "notes", "small", "text");
  await run(...words, "out");
  expect((await fs.stat(at("out"))).mode & 0o777).toBe(0o600);
  await fs.chmod(at("out"), 0o644);
  await run(...words, "out");
  expect((await fs.stat(at("out"))).mode & 0o777).toBe(oldMode);
});

// Windows has no such modes.
test.skipIf(IS_WINDOWS)("blob get makes a new directory and its files private", async () => {
  await run("blob", "add", "folder", "--tag", "folder");
  await run("blob", "get", "folder", "copy");
  const modes = await Promise.all(["copy", "copy/large"].map(async (name) => (await fs.stat(at(name))).mode & 0o777));
  expect(modes).toEqual([0o700, 0o600]);
});

test("blob get fills the working directory", async () => {
  await run("blob", "add", "folder", "--tag", "folder");
  await fs.rm(at("folder"), { recursive: true });
  const { ino } = await fs.stat(directory);
  await run("blob", "get", "folder", ".");
  expect([(await fs.stat(directory)).ino, await fs.readdir(directory)]).toEqual([ino, ["large"]]);
});

test.each([
  [["blob", "add", "folder/large", "--tag", "changed"]],
  [["blob", "add", "folder", "--tag", "changed"]],
  [["kv", "put", "changed", "--file", "folder/large"]],
])("%j stores nothing of a file that is rewritten meanwhile", async (words) => {
  const { add } = host.blobs.client;
  const { store } = host.blobs;
  const putStream = store.putStream.bind(store);
  Object.assign(host.blobs.client, {
    add: (source: AsyncIterable<Uint8Array>, options: object) => add(observed(source), options),
  });
  Object.assign(store, {
    putStream: (request: { key: string; source: AsyncIterable<Uint8Array> }) =>
      putStream({ ...request, source: observed(request.source) }),
  });
  let seconds = 0;
  whileSending = async () => {
    await fs.writeFile(at("folder/large"), "x", { flag: "r+" });
    await fs.utimes(at("folder/large"), 0, (seconds += 1));
  };
  const errors = expect.stringContaining("large has changed while it was read");
  expect(await host.run(...words)).toMatchObject({ exitCode: 2, output: "", errors });
  expect((await host.run("kv", "export")).output).toBe(exportText());
});

// Windows allows no file with such a name.
test.skipIf(IS_WINDOWS)("blob add leaves out names that it cannot store, names each, and stores the rest", async () => {
  for (const name of ["my\\x2ddisk.mount", "Q: and A", "\ufeffmark"]) await fs.writeFile(at(`folder/${name}`), "odd");
  const added = await host.run("blob", "add", "folder", "--tag", "folder");
  expect(added.exitCode).toBe(0);
  expect(added.errors.trimEnd().split("\n").toSorted()).toEqual([
    'left out of folder, because the name "Q: and A" names a drive; rename it to store it',
    'left out of folder, because the name "my\\\\x2ddisk.mount" has a backslash; rename it to store it',
  ]);
  await run("blob", "get", "folder", "copy");
  expect(await fs.readdir(at("copy"))).toEqual(["large", "\ufeffmark"]);
});
