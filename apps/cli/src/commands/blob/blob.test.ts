import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_WINDOWS } from "@aspenjs/helpers/windows";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryHost, textBytes } from "../../../test/memory-host.ts";

const FILM = new Uint8Array(3_000_000).map((_zero, position) => (position * 31) % 251);
/** As `b3sum` prints it. */
const HELLO_HASH = "ea8f163db38682925e4491c5e58d4bb3506ef8c14eb78a86e908c5624a67200f";

let directory: string;
let host: MemoryHost;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-cli-"));
  host = new MemoryHost({ workingDirectory: directory });
  await writeFile(join(directory, "hello"), "hello");
  await writeFile(join(directory, "film"), FILM);
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

async function isFilm(name: string): Promise<boolean> {
  return (await readFile(join(directory, name))).equals(FILM);
}

async function addTagged(name: string, tag: string): Promise<string> {
  const run = await host.run("blob", "add", name, "--tag", tag, "-o", "raw");
  expect(run).toMatchObject({ exitCode: 0, errors: "" });
  return run.output.trim();
}

describe("blob add", () => {
  test("prints the hash of each file", async () => {
    const run = await host.run("blob", "add", "hello", "film", "-o", "json");
    expect(JSON.parse(run.output)).toMatchObject({
      blobs: [
        { hash: HELLO_HASH, byteLength: 5, name: "hello" },
        { byteLength: FILM.byteLength, name: "film" },
      ],
    });
    expect(run.errors).toBe("");
  });

  test("reads standard input", async () => {
    const piped = new MemoryHost({ input: [textBytes("hel"), textBytes("lo")] });
    expect((await piped.run("blob", "add", "-", "-o", "raw")).output).toBe(`${HELLO_HASH}\n`);
  });

  test("sends nothing if the command line is wrong", async () => {
    for (const words of [["missing"], ["hello", "missing"], ["hello", "film", "--tag", "a"], [""], []]) {
      expect(await host.run("blob", "add", ...words)).toMatchObject({ exitCode: 2, output: "" });
    }
    expect(await host.run("blob", "add", "hello", "--tag", "")).toMatchObject({ exitCode: 2 });
    expect(await host.run("blob", "add", "hello", "--tag", HELLO_HASH)).toMatchObject({ exitCode: 2 });
    expect(host.connections).toEqual([]);
  });
});

describe("blob get", () => {
  test("writes a file, by tag and by hash", async () => {
    const hash = await addTagged("film", "films/1");
    const run = await host.run("blob", "get", "films/1", "copy", "-o", "json");
    expect(JSON.parse(run.output)).toEqual({ file: "copy", byteLength: FILM.byteLength, hash });
    expect(await isFilm("copy")).toBe(true);
    expect((await host.run("blob", "get", hash)).outputBytes.equals(FILM)).toBe(true);
  });

  test("replaces a file, but no directory", async () => {
    await addTagged("hello", "a");
    expect(await host.run("blob", "get", "a", "film")).toMatchObject({ exitCode: 0, output: "film has 5 bytes\n" });
    expect(await readFile(join(directory, "film"), "utf8")).toBe("hello");
    for (const path of [".", "missing/copy", "hello/copy", ""]) {
      expect(await host.run("blob", "get", "a", path)).toMatchObject({ exitCode: 2, output: "" });
    }
    expect(await readdir(directory)).toEqual(["film", "hello"]);
  });

  test("exits with 3 for what does not exist", async () => {
    const tag = await host.run("blob", "get", "x\u001b[2J", "copy");
    expect(tag).toMatchObject({ exitCode: 3, output: "" });
    expect(tag.errors).toContain('no tag "x\\u001b[2J"');
    expect(await host.run("blob", "get", HELLO_HASH, "copy")).toMatchObject({ exitCode: 3 });
    expect(await readdir(directory)).toEqual(["film", "hello"]);
  });

  test("shows text on a terminal, and asks for a file for other content", async () => {
    const terminal = new MemoryHost({ workingDirectory: directory, isTty: true });
    await terminal.run("blob", "add", "hello", "film", "-o", "raw");
    expect((await terminal.run("blob", "get", HELLO_HASH)).output).toBe("hello\n");
    await terminal.run("blob", "add", "film", "--tag", "film");
    const run = await terminal.run("blob", "get", "film");
    expect(run).toMatchObject({ exitCode: 2, output: "" });
    expect(run.errors).toContain("name a file to write");
  });
});

describe("an interrupted get", () => {
  async function partialFiles(): Promise<readonly string[]> {
    return (await readdir(directory)).filter((name) => name.endsWith(".partial"));
  }

  test("has no file under the final name, and is continued by the next one", async () => {
    const hash = await addTagged("film", "film");
    const ranges: unknown[] = [];
    const { get } = host.blobs.client;
    Object.assign(host.blobs.client, {
      get: async (name: string, range: object) => {
        ranges.push(range);
        const content = await get(name, range);
        if (ranges.length > 1) return content;
        return { byteLength: content.byteLength, [Symbol.asyncIterator]: () => interrupted(content) };
      },
    });
    async function* interrupted(content: AsyncIterable<Uint8Array>) {
      let readBytes = 0;
      for await (const piece of content) {
        yield piece;
        readBytes += piece.byteLength;
        if (readBytes < 1_000_000) continue;
        host.interrupt();
        throw new Error("the call was aborted");
      }
    }
    const run = await host.run("blob", "get", "film", "copy");
    expect(run).toMatchObject({ exitCode: 1, output: "" });
    expect(run.errors).toMatch(/^aspen: interrupted: copy was not written; .* have arrived, and the same command/);
    expect(await readdir(directory)).not.toContain("copy");
    const [partial = ""] = await partialFiles();
    const { size } = await stat(join(directory, partial));
    expect(await host.run("blob", "get", hash, "copy")).toMatchObject({ exitCode: 0, errors: "" });
    expect(ranges.at(-1)).toEqual({ start: size });
    expect(await isFilm("copy")).toBe(true);
    expect(await partialFiles()).toEqual([]);
  });

  test("alongside another one to the same file does no harm", async () => {
    await addTagged("film", "film");
    const runs = await Promise.all([1, 2, 3].map(() => host.run("blob", "get", "film", "copy")));
    expect(runs.some(({ exitCode }) => exitCode === 0)).toBe(true);
    expect(await isFilm("copy")).toBe(true);
    expect(await partialFiles()).toEqual([]);
  });

  test("does not continue behind damage", async () => {
    const hash = await addTagged("film", "film");
    await writeFile(join(directory, `copy.${hash.slice(0, 12)}.partial`), new Uint8Array(1_000));
    const run = await host.run("blob", "get", "film", "copy");
    expect(run).toMatchObject({ exitCode: 1 });
    expect(run.errors).toMatch(/^aspen: corrupt: .*\n$/);
    expect(await readdir(directory)).toEqual(["film", "hello"]);
    expect(await host.run("blob", "get", "film", "copy")).toMatchObject({ exitCode: 0 });
  });
});

describe("a directory", () => {
  beforeEach(async () => {
    await mkdir(join(directory, "shop/bin"), { recursive: true });
    await writeFile(join(directory, "shop/bin/run"), "#!/bin/sh\n", { mode: 0o755 });
    await writeFile(join(directory, "shop/empty"), "");
    await writeFile(join(directory, "shop/film"), FILM);
    await writeFile(join(directory, IS_WINDOWS ? "shop/ü" : "shop/ü\n"), "text");
  });

  // Windows has no mode for programs, and allows no line break in a name.
  test.skipIf(IS_WINDOWS)("there and back has the same files", async () => {
    await symlink("/etc/hostname", join(directory, "shop/link"));
    const run = await host.run("blob", "add", "shop", "--tag", "shop");
    expect(run).toMatchObject({ exitCode: 0 });
    expect(run.errors).toBe("left out of shop, because they are not regular files: link\n");
    const copied = await host.run("blob", "get", "shop", "copy", "-o", "json");
    expect(JSON.parse(copied.output)).toMatchObject({ file: "copy", fileCount: 4 });
    const names = await readdir(join(directory, "copy"), { recursive: true });
    expect(names.toSorted()).toEqual(["bin", "bin/run", "empty", "film", "ü\n"]);
    for (const name of ["bin/run", "empty", "film", "ü\n"]) {
      const [before, after] = await Promise.all(["shop", "copy"].map((root) => readFile(join(directory, root, name))));
      expect(after?.equals(before ?? FILM)).toBe(true);
    }
    expect((await stat(join(directory, "copy/bin/run"))).mode & 0o111).not.toBe(0);
    await rm(join(directory, "shop/link"));
    expect(await addTagged("copy", "again")).toBe(await addTagged("shop", "shop"));
  });

  test("needs a directory that is new or empty", async () => {
    await addTagged("shop", "shop");
    for (const path of ["shop", "hello"]) {
      expect(await host.run("blob", "get", "shop", path)).toMatchObject({ exitCode: 2, output: "" });
    }
    expect((await host.run("blob", "get", "shop")).errors).toContain("name the directory to write");
    await mkdir(join(directory, "new"));
    expect(await host.run("blob", "get", "shop", "new")).toMatchObject({ exitCode: 0, errors: "" });
    expect(await isFilm("new/film")).toBe(true);
  });

  test("continues within the file that was not complete", async () => {
    const hash = await addTagged("shop", "shop");
    const partial = join(directory, `copy.${hash.slice(0, 12)}.partial`);
    await mkdir(join(partial, "bin"), { recursive: true });
    await writeFile(join(partial, "bin/run"), "#!/bin/sh\n", { mode: 0o755 });
    await writeFile(join(partial, "film"), FILM.subarray(0, 1_234_567));
    expect(await host.run("blob", "get", "shop", "copy")).toMatchObject({ exitCode: 0, errors: "" });
    expect(await isFilm("copy/film")).toBe(true);
    expect(await readFile(join(directory, "copy/empty"), "utf8")).toBe("");
  });

  test("with a name that leads out of it is refused, and nothing is written", async () => {
    for (const name of ["../escaped", "/tmp/escaped", "a/../../escaped", "a\\b", ""]) {
      const index = textBytes(`{"aspenDirectory":1,"files":[${JSON.stringify({ name, size: 4 })}]}\n`);
      const { hash } = await host.blobs.client.add(Buffer.concat([index, textBytes("evil")]));
      expect(await host.run("blob", "get", hash, "copy")).toMatchObject({ exitCode: 2, output: "" });
    }
    expect((await readdir(directory)).toSorted()).toEqual(["film", "hello", "shop"]);
  });
});

test("content that only begins like a directory is a file", async () => {
  for (const text of [
    '{"aspenDirectory":1,"files":[',
    '{"aspenDirectory":1,"files":[]}\nmore',
    '{"aspenDirectory":1,"files":[1]}\n',
  ]) {
    await writeFile(join(directory, "odd"), text);
    await addTagged("odd", "odd");
    expect(await host.run("blob", "get", "odd", "copy")).toMatchObject({ exitCode: 0 });
    expect(await readFile(join(directory, "copy"), "utf8")).toBe(text);
  }
});

test("tags keep blobs, and rm and gc remove what has none", async () => {
  const film = await addTagged("film", "films/1");
  expect((await host.run("blob", "tag", "best", film)).output).toBe(`best names ${film}, 2.9 MiB\n`);
  const listed = await host.run("blob", "ls");
  expect(listed.output).toMatch(new RegExp(`^${film} +2.9 MiB +2  complete  best, films/1$`, "m"));
  expect(listed.errors).toBe("1 blob\n");
  const refused = await host.run("blob", "rm", film);
  expect(refused).toMatchObject({
    exitCode: 3,
    errors: expect.stringMatching(/^aspen: conflict: .* aspen sql "SELECT/),
  });
  expect(await host.run("blob", "untag", "films/1")).toMatchObject({ exitCode: 0, output: "films/1 is deleted\n" });
  expect(await host.run("blob", "untag", "films/1")).toMatchObject({ exitCode: 3 });
  await host.run("blob", "untag", "best");
  expect(JSON.parse((await host.run("blob", "gc", "--dry-run", "-o", "json")).output)).toMatchObject({
    isDryRun: true,
    nodes: [{ nodeId: "1", removedBlobs: 1, removedBytes: FILM.byteLength }],
  });
  expect(await host.run("blob", "rm", film)).toMatchObject({ exitCode: 0, output: `${film} is removed\n` });
  expect((await host.run("blob", "gc")).output).toMatch(/^1 +0 +0 bytes +0$/m);
  expect(await host.run("blob", "rm", "films/1")).toMatchObject({ exitCode: 2 });
  expect(await host.run("blob", "tag", "best", film)).toMatchObject({ exitCode: 3 });
});

test("status shows the copy of each member", async () => {
  const hash = await addTagged("hello", "a");
  const run = await host.run("blob", "status", "a");
  expect(run.output).toBe(
    `${hash}\n5 bytes, 1 key names it\nNODE  COPY\n1     complete\n2     complete\n3     unreachable\n`,
  );
  expect(await host.run("blob", "status", "0".repeat(64))).toMatchObject({ exitCode: 3 });
});

test("verify waits for all members, and tells what was damaged", async () => {
  const done = { isRunning: false, verifiedBytes: 2_048, totalBytes: 2_048, damagedBlobs: 0 };
  const running = { ...done, isRunning: true, verifiedBytes: 0 };
  const whole = { nodeId: 1, verification: done };
  host.blobs.plannedVerifications = [[{ nodeId: 1, verification: running }], [whole]];
  expect(await host.run("blob", "verify")).toEqual(
    expect.objectContaining({ exitCode: 0, output: "NODE  COMPARED  DAMAGED BLOBS\n1      2.0 KiB              0\n" }),
  );
  host.blobs.plannedVerifications = [[whole, { nodeId: 2, verification: undefined }]];
  expect(await host.run("blob", "verify")).toMatchObject({
    exitCode: 4,
    output: expect.stringMatching(/2 +no answer/),
  });
  // Node 2 restarts in the meantime.
  const others = [
    { ...running, verifiedBytes: 9 },
    { ...running, verifiedBytes: 9 },
    { ...done, verifiedBytes: 0, totalBytes: 0 },
  ];
  host.blobs.plannedVerifications = others.map((verification) => [whole, { nodeId: 2, verification }]);
  expect(await host.run("blob", "verify")).toMatchObject({
    exitCode: 4,
    output: expect.stringMatching(/2 +no answer/),
  });
  host.blobs.plannedVerifications = [[whole, { nodeId: 2, verification: { ...done, damagedBlobs: 3 } }]];
  const damaged = await host.run("blob", "verify", "-o", "json");
  expect(damaged.exitCode).toBe(1);
  expect(JSON.parse(damaged.output)).toMatchObject({ nodes: [{ damagedBlobs: 0 }, { nodeId: "2", damagedBlobs: 3 }] });
});

test("a ticket is issued for a blob, and fetch refuses other tickets before it connects", async () => {
  const hash = await addTagged("hello", "a");
  expect((await host.run("blob", "ticket", "a", "--ttl", "24h")).output).toBe(`a ticket for ${hash}\n`);
  const connected = host.connections.length;
  expect(await host.run("blob", "fetch", "no ticket", "copy")).toMatchObject({ exitCode: 2 });
  expect(host.connections).toHaveLength(connected);
});
