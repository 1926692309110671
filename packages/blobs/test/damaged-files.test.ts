import { execFileSync } from "node:child_process";
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TAR } from "@aspenjs/helpers/windows";
import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { afterEach, beforeEach, expect, test } from "vitest";
import { openBlobStore } from "../src/fs/index.ts";
import type { BlobStore } from "../src/store/blob-store.ts";

const PAGE_BYTES = 4_096;
const FLIPS = amount({ small: 40, large: 200 });

let root: string;
let directory: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "aspen-damage-"));
  directory = join(root, "blobs");
});
afterEach(() => rm(root, { recursive: true }));

async function fill(store: BlobStore): Promise<readonly string[]> {
  const hashes: string[] = [];
  for (let number = 0; number < 30; number += 1) {
    const content = Buffer.alloc(number < 2 ? 40_000 : 100, number + 1);
    hashes.push((await store.add(content, { tag: `tag/${number}` })).hash);
  }
  return hashes;
}

function refusalOf(error: unknown): "refused" {
  if (error instanceof AspenError && error.code !== "not_found") return "refused";
  throw error;
}

function answersOf(store: BlobStore, hashes: readonly string[]): Promise<readonly string[]> {
  const reads = [
    ...hashes.map((hash) => async () => Buffer.from(await store.read(hash)).toString("latin1")),
    ...hashes.map((hash, number) => async () => [store.status(hash), store.tags.get(`tag/${number}`)]),
    async () => [store.list(), store.tags.list(), await store.collectGarbage({ isDryRun: true })],
  ];
  return Promise.all(reads.map((read) => read().then((answer) => JSON.stringify(answer), refusalOf)));
}

test("WS3: a flipped bit in the catalog, in content or in an outboard gives the right answers or a refusal", async () => {
  const written = await openBlobStore({ directory });
  const hashes = await fill(written);
  const expected = await answersOf(written, hashes);
  await written.close();
  const found = await readdir(join(directory, "content"), { recursive: true, withFileTypes: true });
  const contents = found.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const random = new SeededRandom(1);
  let refusedCount = 0;
  for (let flip = 0; flip < FLIPS; flip += 1) {
    const path = flip % 10 === 1 ? contents[random.below(contents.length)] : join(directory, "catalog.sqlite");
    const whole = await readFile(path);
    const anywhere = random.below(whole.byteLength);
    // Every other flip hits the header or the cell pointers of a page.
    const at = flip % 2 === 1 ? anywhere : anywhere - (anywhere % PAGE_BYTES) + random.below(24);
    const bytes = Buffer.from(whole);
    bytes[at] ^= 1 << random.below(8);
    await writeFile(path, bytes);
    const store = await openBlobStore({ directory }).catch(refusalOf);
    const answers = store === "refused" ? ["refused"] : await answersOf(store, hashes);
    if (store !== "refused") await store.close();
    const wrong = answers.filter((answer, order) => answer !== "refused" && answer !== expected[order]);
    expect(wrong, `byte ${at} of ${path}`).toEqual([]);
    if (answers.includes("refused")) refusedCount += 1;
    await writeFile(path, whole);
  }
  expect(refusedCount).toBeGreaterThan(FLIPS / 4);
});

test("WS3: damage in the WAL of the catalog is not taken for its end", async () => {
  const running = await openBlobStore({ directory: join(root, "running") });
  await fill(running);
  await cp(join(root, "running"), directory, { recursive: true });
  await running.close();
  const path = join(directory, "catalog.sqlite-wal");
  const bytes = await readFile(path);
  bytes[bytes.indexOf("tag/29")] ^= 1;
  await writeFile(path, bytes);
  await expect(openBlobStore({ directory })).rejects.toMatchObject({ code: "corrupt" });
});

test("a store of format 1, left by a killed process, opens whole", async () => {
  execFileSync(TAR, ["-xzf", fileURLToPath(new URL("samples/format-1.tar.gz", import.meta.url)), "-C", root]);
  for (const _ of [1, 2]) {
    const store = await openBlobStore({ directory, graceMs: 0 });
    expect(await store.collectGarbage()).toMatchObject({ removedBlobs: 0, keptBlobs: 2 });
    const contents = await Promise.all(store.tags.list().map(({ reference }) => store.read(reference.hash)));
    expect(contents.map((content) => Buffer.from(content))).toEqual([Buffer.alloc(40_000, 7), Buffer.from("small")]);
    await store.close();
  }
});
