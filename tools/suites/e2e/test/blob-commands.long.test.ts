/** What users of other content stores try first, through `aspen` as processes against a real cluster. */
import { randomBytes } from "node:crypto";
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CommandRun } from "../src/command-run.ts";
import { ProcessCluster } from "../src/process-cluster.ts";

const MIB = 1_048_576;
const TEST_MS = 300_000;
const film = randomBytes(3 * MIB);
let cluster: ProcessCluster;
let directory: string;
let watching: CommandRun | undefined;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-blob-commands-"));
  await writeFile(join(directory, "film"), film);
  cluster = await ProcessCluster.form(3);
}, 180_000);
afterAll(async () => {
  watching?.kill();
  await cluster.close();
  await rm(directory, { recursive: true });
}, 60_000);

const at = (name: string): string => join(directory, name);

async function aspen(...words: readonly string[]) {
  return new CommandRun(words, { ticket: cluster.ticket() }).ended();
}

async function succeed(...words: readonly string[]): Promise<string> {
  const { exitCode, output, errors } = await aspen(...words);
  expect({ words, exitCode, errors }).toEqual({ words, exitCode: 0, errors: expect.not.stringContaining("aspen:") });
  return output.trim();
}

test(
  "a directory keeps empty files and odd names, and says what it leaves out",
  async () => {
    const site = at("site");
    await mkdir(join(site, "ä b", "deep"), { recursive: true });
    await mkdir(join(site, "empty"));
    const names = ["ä b/deep/c'd\"e", "-rf", "a\nb", ".hidden", "zero"];
    for (const name of names) await writeFile(join(site, name), name === "zero" ? "" : name);
    await symlink("/etc/hostname", join(site, "link"));
    const added = await aspen("blob", "add", site, "--tag", "site");
    expect(added).toMatchObject({ exitCode: 0, errors: expect.stringContaining("link") });
    await succeed("blob", "get", "site", at("site-copy"));
    for (const name of names) {
      expect(await readFile(join(at("site-copy"), name), "utf8")).toBe(name === "zero" ? "" : name);
    }
    expect(await readdir(at("site-copy"))).not.toContain("link");
    // Nothing is written over a directory with files.
    expect((await aspen("blob", "get", "site", at("site-copy"))).exitCode).not.toBe(0);
    await mkdir(at("nothing"));
    await succeed("blob", "add", at("nothing"), "--tag", "nothing");
    await succeed("blob", "get", "nothing", at("nothing-copy"));
    expect(await readdir(at("nothing-copy"))).toEqual([]);
  },
  TEST_MS,
);

test(
  "wrong hashes and tags are refused with what is wrong, and two downloads of one blob succeed",
  async () => {
    const hash = await succeed("blob", "add", at("film"), "--tag", "film", "-o", "raw");
    const refusals = [
      [["blob", "get", "0".repeat(64), at("none")], "no node has blob"],
      [["blob", "get", "no-tag", at("none")], 'no tag "no-tag"'],
      [["blob", "tag", "x", "12ab"], "is not the hash of a blob"],
      [["blob", "rm", hash], "tags or keys name the blob"],
      [["blob", "add", at("missing")], "not found"],
    ] as const;
    for (const [words, text] of refusals) {
      const { exitCode, errors } = await aspen(...words);
      expect({ words, exitCode: exitCode === 0 ? 0 : 1, errors }).toEqual({
        words,
        exitCode: 1,
        errors: expect.stringContaining(text),
      });
    }
    await Promise.all([succeed("blob", "get", hash, at("first")), succeed("blob", "get", "film", at("second"))]);
    for (const name of ["first", "second"]) expect((await readFile(at(name))).equals(film)).toBe(true);
  },
  TEST_MS,
);

test(
  "large values are exported, imported, compared and watched",
  async () => {
    await succeed("kv", "put", "films/1", "--file", at("film"));
    watching = new CommandRun(["kv", "watch", "films/2", "--count", "1", "-o", "json"], { ticket: cluster.ticket() });
    await succeed("kv", "export", "films/", at("export"));
    await succeed("kv", "del", "films/1");
    await succeed("kv", "import", at("export"));
    await succeed("kv", "get", "films/1", "--file", at("imported"));
    expect((await readFile(at("imported"))).equals(film)).toBe(true);
    await succeed("kv", "put", "films/2", "--file", at("film"));
    const { output } = await watching.ended();
    expect(output).toContain(String(film.byteLength));
  },
  TEST_MS,
);
