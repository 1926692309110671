import { execFileSync } from "node:child_process";
import { copyFile, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { TAR } from "@aspenjs/helpers/windows";
import { AspenError } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { createMemoryDocument } from "../src/memory/index.ts";
import { synchronize } from "../src/reconciliation/reconciliation.ts";
import { examineDocument, openDocument, repairDocument } from "../src/sqlite/index.ts";

const PRICE = "the price is 1000";
const CORRUPT = { code: "corrupt" };
const KEYS = Array.from({ length: 60 }, (_, number) => `key/${number}`);
const PAGE_BYTES = 4_096;
const FLIPS = amount({ small: 40, large: 300 });

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "aspen-damage-"));
  path = join(directory, "notes.sqlite");
});
afterEach(() => rm(directory, { recursive: true }));

async function writeNotes(at = path): Promise<SharedDocument> {
  const document = await openDocument({ path: at });
  for (const value of ["old", "new"]) await document.write(KEYS.map((key) => ({ kind: "put", key, value })));
  await document.deletePrefix("key/5");
  await document.put("price", PRICE);
  return document;
}

async function flipIn(file: string, text: string): Promise<void> {
  const bytes = await readFile(file);
  expect(bytes.includes(text)).toBe(true);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text)) bytes[at] ^= 8;
  await writeFile(file, bytes);
}

/** The files as a killed process leaves them. */
async function writeKilled(): Promise<void> {
  const running = join(directory, "running");
  const document = await writeNotes(running);
  for (const suffix of ["", "-wal", "-synced"]) await copyFile(running + suffix, path + suffix);
  await document.close();
}

function refusalOf(error: unknown): "refused" {
  if (error instanceof AspenError) return "refused";
  throw error;
}

function answersOf(document: SharedDocument): readonly string[] {
  const reads = [
    ...[...KEYS, "price", "absent"].map((key) => () => document.get(key)),
    () => document.list(),
    () => document.entries({ author: document.author }),
    () => [...document.replica.set.entriesAfter(0)].map(({ position }) => position),
    () => [document.fingerprint, document.entryCount, document.keys],
  ];
  return reads.map((read) => {
    try {
      return JSON.stringify(read() ?? null);
    } catch (error) {
      return refusalOf(error);
    }
  });
}

test("DS4: a flipped bit anywhere in the file gives the right answers or a refusal", async () => {
  const written = await writeNotes();
  const expected = answersOf(written);
  await written.close();
  const whole = await readFile(path);
  const random = new SeededRandom(1);
  let refusedCount = 0;
  for (let flip = 0; flip < FLIPS; flip += 1) {
    // Every other flip hits the header or the cell pointers of a page.
    const at = random.below(whole.byteLength / PAGE_BYTES) * PAGE_BYTES + random.below(flip % 2 ? PAGE_BYTES : 24);
    const bytes = Buffer.from(whole);
    bytes[at] ^= 1 << random.below(8);
    await writeFile(path, bytes);
    // The lock against other containers would start a process for each flip.
    const document = await openDocument({ path, isDirectoryLocked: true }).catch(refusalOf);
    const answers = document === "refused" ? ["refused"] : answersOf(document);
    if (document !== "refused") await document.close();
    const wrong = answers.filter((answer, order) => answer !== "refused" && answer !== expected[order]);
    expect(wrong, `byte ${at}`).toEqual([]);
    if (answers.includes("refused")) refusedCount += 1;
  }
  expect(refusedCount).toBeGreaterThan(FLIPS / 4);
});

test("DS4: a damaged value is refused, and an examination finds it", async () => {
  const written = await writeNotes();
  await written.put("later", "v");
  await written.close();
  await flipIn(path, PRICE);
  const scratchDirectory = await mkdtemp(join(directory, "scratch-"));
  expect(await examineDocument({ path, documentId: written.id, scratchDirectory })).toMatchObject({ kind: "damaged" });
  const document = await openDocument({ path });
  await expect(document.read("price")).rejects.toMatchObject(CORRUPT);
  await document.close();
});

test("DS4: damage in the WAL is not taken for its end, and zeros after its end are not damage", async () => {
  await writeKilled();
  await flipIn(`${path}-wal`, PRICE);
  for (const _ of [1, 2]) await expect(openDocument({ path })).rejects.toMatchObject(CORRUPT);
  await rm(join(directory, "running"));
  await writeKilled();
  await writeFile(`${path}-wal`, Buffer.alloc(3 * PAGE_BYTES), { flag: "a" });
  await writeFile(`${path}-synced`, Buffer.alloc(12));
  const document = await openDocument({ path });
  expect(await document.readText("price")).toBe(PRICE);
  await document.close();
});

test("DS5: a lost entry is never sent or copied, and is repaired only when a peer has it", async () => {
  const written = await writeNotes();
  await written.put("later", "v");
  const { keys, fingerprint } = written;
  const { lastPosition } = written.replica.set;
  const peer = createMemoryDocument({ keys });
  await synchronize(peer, written);
  await written.put("only here", "v");
  await written.write(
    KEYS.concat(KEYS, KEYS, KEYS, KEYS).map((key, at) => ({ kind: "put", key: `${at}${key}`, value: "v" })),
  );
  const { entryCount } = written;
  await written.close();
  await flipIn(path, PRICE);
  const damaged = await openDocument({ path });
  expect(await damaged.readText("later")).toBe("v");
  await expect(damaged.copyTo(join(directory, "backup"))).rejects.toMatchObject(CORRUPT);
  await expect(synchronize(createMemoryDocument({ keys }), damaged)).rejects.toMatchObject(CORRUPT);
  await damaged.close();
  await expect(repairDocument({ path, keys, fetch: async () => {} })).rejects.toThrow('"price" cannot be read');
  expect(await readdir(directory)).toEqual(["notes.sqlite"]);
  expect(peer.fingerprint).toBe(fingerprint);
  await repairDocument({ path, keys, fetch: async (copy) => void (await synchronize(copy, peer)) });
  const repaired = await openDocument({ path });
  expect([await repaired.readText("price"), await repaired.readText("only here")]).toEqual([PRICE, "v"]);
  expect(repaired.entryCount).toBe(entryCount);
  expect([...repaired.replica.set.entriesAfter(lastPosition)]).toHaveLength(entryCount);
  await repaired.close();
});

test("DS5: a damaged index is rebuilt without a peer", async () => {
  const written = await writeNotes();
  const { keys, fingerprint } = written;
  await written.close();
  await flipIn(path, "ekey/17\0");
  await repairDocument({ path, keys, fetch: () => expect.unreachable() });
  const repaired = await openDocument({ path });
  expect([repaired.fingerprint, await repaired.readText("key/17")]).toEqual([fingerprint, "new"]);
  await repaired.close();
});

function unpackFormat1(): void {
  execFileSync(TAR, ["-xzf", fileURLToPath(new URL("samples/format-1.tar.gz", import.meta.url)), "-C", directory]);
}

test("a file of format 1, left by a killed process, opens whole", async () => {
  unpackFormat1();
  for (const _ of [1, 2]) {
    const document = await openDocument({ path });
    expect([document.list().length, await document.readText("price")]).toEqual([72, PRICE]);
    await document.close();
  }
});

test.each([PRICE, "ekey/17\0"])("the upgrade does not give damaged %j a checksum", async (text) => {
  unpackFormat1();
  const database = new BetterSqlite3(path);
  database.pragma("wal_checkpoint(TRUNCATE)");
  database.close();
  await flipIn(path, text);
  await expect(openDocument({ path })).rejects.toMatchObject(CORRUPT);
});
