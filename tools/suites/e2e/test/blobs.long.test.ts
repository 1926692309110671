/** Files, directories and large values through `aspen`, as processes against a real cluster. */
import { createHash, randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, mkdtemp, open, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const MEBIBYTE = 1_048_576;
const FILM_MEBIBYTES = 300;
const MEMORY_BYTES_MAX = 150_000_000;
const MEMORY_POLL_MS = 20;
const TEST_MS = 400_000;

let cluster: ProcessCluster;
let directory: string;
let film: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-blobs-"));
  film = join(directory, "film");
  await using file = await open(film, "w");
  const block = randomBytes(MEBIBYTE);
  for (let number = 0; number < FILM_MEBIBYTES; number += 1) {
    block.writeUInt32LE(number);
    await file.write(block);
  }
  cluster = await ProcessCluster.form(3);
}, 180_000);

afterAll(async () => {
  await cluster.close();
  await rm(directory, { recursive: true });
}, 60_000);

function aspen(...words: readonly string[]): CommandRun {
  return new CommandRun(words, { ticket: cluster.ticket() });
}

/** Runs the command to its end. @returns its output and the most memory that it had for itself */
async function measured(
  ...words: readonly string[]
): Promise<{ readonly output: string; readonly memoryBytes: number }> {
  const run = aspen(...words);
  let memoryBytes = 0;
  const timer = setInterval(() => {
    void readFile(`/proc/${run.child.pid}/status`, "utf8").then(
      (status) => (memoryBytes = Math.max(memoryBytes, Number(/RssAnon:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1_024)),
      () => {},
    );
  }, MEMORY_POLL_MS);
  const { exitCode, output, errors } = await run.ended();
  clearInterval(timer);
  expect({ exitCode, errors }).toEqual({ exitCode: 0, errors: expect.not.stringContaining("aspen:") });
  return { output, memoryBytes };
}

async function checksum(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of createReadStream(path)) hash.update(piece as Uint8Array);
  return hash.digest("hex");
}

test(
  "a large file goes in and out, as a value and as a blob, in little memory",
  async () => {
    const expected = await checksum(film);
    const copy = join(directory, "copy");
    const memory: Record<string, number> = {};
    for (const [name, into, outOf] of [
      ["value", ["kv", "put", "film", "--file", film], ["kv", "get", "film", "--file", copy]],
      ["blob", ["blob", "add", film, "--tag", "films/1"], ["blob", "get", "films/1", copy]],
    ] as const) {
      memory[`${name} in`] = (await measured(...into)).memoryBytes;
      memory[`${name} out`] = (await measured(...outOf)).memoryBytes;
      expect(await checksum(copy)).toBe(expected);
      await rm(copy);
    }
    console.log(
      "private memory in MB:",
      JSON.stringify(memory, (_name, value: unknown) => toMegabytes(value)),
    );
    for (const memoryBytes of Object.values(memory)) expect(memoryBytes).toBeLessThan(MEMORY_BYTES_MAX);
  },
  TEST_MS,
);

function toMegabytes(value: unknown): unknown {
  return typeof value === "number" ? Math.round(value / 1_000_000) : value;
}

test(
  "Ctrl-C leaves no file under the final name, and the next run continues",
  async () => {
    await measured("kv", "put", "film", "--file", film);
    const copy = join(directory, "interrupted");
    const partialFile = async () => (await readdir(directory)).find((name) => name.startsWith("interrupted."));
    const run = aspen("kv", "get", "film", "--file", copy);
    await vi.waitFor(async () => expect(await partialFile()).toBeDefined(), { timeout: 60_000, interval: 10 });
    run.child.kill("SIGINT");
    const { exitCode, errors } = await run.ended();
    expect({ exitCode, errors }).toEqual({ exitCode: 1, errors: expect.stringContaining("was not written") });
    expect(await readdir(directory)).not.toContain("interrupted");
    await measured("kv", "get", "film", "--file", copy);
    expect(await checksum(copy)).toBe(await checksum(film));
    expect(await partialFile()).toBeUndefined();
  },
  TEST_MS,
);

test(
  "a directory comes back, also on a machine that has only a ticket for it",
  async () => {
    const site = join(directory, "site");
    await mkdir(join(site, "images"), { recursive: true });
    await writeFile(join(site, "index.html"), "<h1>hello</h1>");
    await writeFile(join(site, "images/large"), randomBytes(5 * MEBIBYTE));
    const { output } = await measured("blob", "add", site, "--tag", "site", "-o", "raw");
    const ticket = (await measured("blob", "ticket", output.trim(), "--ttl", "1h", "-o", "raw")).output.trim();
    const copy = join(directory, "site-copy");
    const fetched = new CommandRun(["blob", "fetch", ticket, copy], { ticket: "" });
    expect(await fetched.ended()).toMatchObject({ exitCode: 0, errors: "" });
    for (const name of ["index.html", "images/large"]) {
      expect((await readFile(join(copy, name))).equals(await readFile(join(site, name)))).toBe(true);
    }
    const other = await new CommandRun(["blob", "get", "films/1", copy], { ticket }).ended();
    expect(other.exitCode).not.toBe(0);
  },
  TEST_MS,
);
