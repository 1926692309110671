import { createHash } from "node:crypto";
import { mkdir, readdir, readFile, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { examineLmdbLog } from "../../src/lmdb/index.ts";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { ModelLog } from "../../src/testing/model-log.ts";
import { nextOperation, perform } from "../../src/testing/log-workload.ts";
import { commandEntries, commandEntry } from "../../src/testing/sample-entries.ts";
import { openLmdb, STORE_ID, withDirectory } from "../temporary-log.ts";

/** Position in the file. LMDB takes the page size of the system, which is 16 KiB on a Mac. */
const PAGE_SIZE_AT = 48;
/** Position in the head of a page. */
const FREE_SPACE_END_AT = 22;

/** Names, content, modes and times of all files in the directory. */
async function pictureOf(directory: string): Promise<string> {
  const names = (await readdir(directory)).toSorted();
  const lines = names.map(async (name) => {
    const path = join(directory, name);
    const { mode, mtimeMs, ctimeMs, size } = await stat(path);
    return [
      name,
      mode,
      mtimeMs,
      ctimeMs,
      size,
      createHash("sha256")
        .update(await readFile(path))
        .digest("hex"),
    ].join();
  });
  return (await Promise.all(lines)).join("\n");
}

describe("examining a log that no store has open", () => {
  test("returns the state of the store, changes nothing, and reports progress", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      const hardState = { term: 3, vote: 2 };
      await store.append({ entries: commandEntries(1, 1, 9_000), committed: 8_000 });
      await store.append({ entries: commandEntries(3, 9_001, 9_003), hardState });
      await store.purge({ term: 1, index: 500 });
      const { state } = store;
      const termRuns = store.termRuns();
      await store.close();
      const before = await pictureOf(directory);
      const progress: (readonly number[])[] = [];
      const onProgress = (...counts: readonly number[]): void => void progress.push(counts);
      const examination = await examineLmdbLog({ directory, onProgress });
      expect(examination).toEqual({ kind: "intact", storeId: STORE_ID, state, termRuns, entryCount: 8_503 });
      expect(progress).toEqual([
        [4_096, 8_503],
        [8_192, 8_503],
      ]);
      expect(await pictureOf(directory)).toBe(before);
    }));

  test("agrees with the store after any history of appends, truncations, purges and resets", () =>
    withDirectory(async (root) => {
      for (let seed = 1; seed <= 4; seed += 1) {
        const directory = join(root, String(seed));
        const store = await openLmdb(directory);
        const random = new SeededRandom(seed);
        const model = new ModelLog();
        for (let count = 0; count < 60; count += 1) {
          const operation = nextOperation(random, model);
          model.apply(operation);
          await perform(store, operation);
        }
        const { state } = store;
        const termRuns = store.termRuns();
        await store.close();
        expect(await examineLmdbLog({ directory }), `seed ${seed}`).toMatchObject({ kind: "intact", state, termRuns });
      }
    }));

  test("names the entry with a flipped bit, and reports a file that is cut short, empty or missing", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      const entries = commandEntries(1, 1, 40).map((entry) => commandEntry(1, entry.index, 3_000 + entry.index));
      await store.append({ entries });
      await store.close();
      const file = join(directory, DATABASE_FILE);
      const whole = await readFile(file);
      const victim = entries[22]?.payload;
      const place = whole.indexOf(victim?.kind === "command" ? victim.command : "");
      const flipped = Uint8Array.from(whole);
      flipped[place + 60] = (flipped[place + 60] ?? 0) ^ 0x10;
      await writeFile(file, flipped);
      const problem = "entry 23: the row does not match its hash in the chain";
      expect(await examineLmdbLog({ directory })).toEqual({ kind: "damaged", problem });
      await writeFile(file, whole);
      expect(await examineLmdbLog({ directory })).toMatchObject({ kind: "intact" });
      const unmarked = Uint8Array.from(whole);
      unmarked.fill(0, 16, 20);
      await writeFile(file, unmarked);
      expect(await examineLmdbLog({ directory })).toMatchObject({ kind: "damaged" });
      await truncate(file, 40_960);
      expect(await examineLmdbLog({ directory })).toMatchObject({ kind: "damaged" });
      await truncate(file, 0);
      expect(await examineLmdbLog({ directory })).toEqual({ kind: "damaged", problem: "the file is empty" });
      expect(await examineLmdbLog({ directory: join(directory, "nowhere") })).toEqual({ kind: "missing" });
      await mkdir(join(directory, "odd", DATABASE_FILE), { recursive: true });
      expect(await examineLmdbLog({ directory: join(directory, "odd") })).toMatchObject({ kind: "unreadable" });
    }));

  test.each([
    ["reaches over a node", 64],
    ["ends before it starts", -65_535],
  ])("a page whose free space %s is damage: a later write would overwrite entries", (_name, change) =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      await store.append({ entries: commandEntries(1, 1, 40) });
      await store.close();
      const file = join(directory, DATABASE_FILE);
      const whole = await readFile(file);
      const problems: string[] = [];
      const pageBytes = whole.readUInt32LE(PAGE_SIZE_AT);
      for (let page = 2; page < whole.byteLength / pageBytes; page += 1) {
        const damaged = Buffer.from(whole);
        const place = page * pageBytes + FREE_SPACE_END_AT;
        damaged.writeUInt16LE(Math.max(0, damaged.readUInt16LE(place) + change), place);
        await writeFile(file, damaged);
        const examination = await examineLmdbLog({ directory });
        if (examination.kind === "damaged") problems.push(examination.problem);
      }
      expect(problems.length).toBeGreaterThan(0);
    }),
  );

  test("overwritten bytes are damage, or do not change the log", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      const file = join(directory, DATABASE_FILE);
      // Entries must fill the same share of the file with every size of pages.
      const scale = (await readFile(file)).readUInt32LE(PAGE_SIZE_AT) / 4_096;
      await store.append({ entries: commandEntries(1, 1, 300 * scale), hardState: { term: 1, vote: 1 } });
      await store.purge({ term: 1, index: 50 * scale });
      const { state } = store;
      await store.close();
      const whole = await readFile(file);
      const random = new SeededRandom(7);
      let damaged = 0;
      for (let round = 0; round < 100; round += 1) {
        const copy = Uint8Array.from(whole);
        copy.set(random.bytes(1 + random.below(8)), random.below(copy.byteLength - 8));
        await writeFile(file, copy);
        const examination = await examineLmdbLog({ directory });
        if (examination.kind === "intact") expect(examination.state).toEqual(state);
        else damaged += examination.kind === "damaged" ? 1 : 0;
      }
      expect(damaged).toBeGreaterThan(15);
    }));
});
