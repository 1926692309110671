import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LogEntry, LogStore } from "@aspenjs/ports";
import { describe, expect, test } from "vitest";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { examineLmdbLog, openLmdbLogStore } from "../../src/lmdb/index.ts";
import { compactSegmentLog, examineSegmentLog, openSegmentLogStore } from "../../src/segments/index.ts";
import { commandEntries, commandEntry } from "../../src/testing/sample-entries.ts";
import {
  faultOf,
  fillDisk,
  openLmdb,
  openSegments,
  segmentNames,
  STORE_ID,
  storeOf,
  withDirectory,
  withSmallDisk,
} from "../temporary-log.ts";

const HOLDER = fileURLToPath(new URL("../programs/hold-store.ts", import.meta.url));
const FIRST_SEGMENT = "0000000000000000.segment";
const SEGMENT_BYTES = 262_144;

function largeEntries(count: number): readonly LogEntry[] {
  return commandEntries(1, 1, count).map(({ index }) => commandEntry(1, index, 3_000 + index));
}

/** Batches that fill several segments. */
async function appendParts(store: LogStore, entries: readonly LogEntry[]): Promise<void> {
  for (let from = 0; from < entries.length; from += 25) {
    expect(await store.append({ entries: entries.slice(from, from + 25) })).toEqual({ kind: "done" });
  }
}

function commandOf(entry: LogEntry | undefined): Uint8Array {
  return entry?.payload.kind === "command" ? entry.payload.command : new Uint8Array();
}

describe("who may open a log", () => {
  test("a second store is refused, in this and in another process, until the first ends, even by SIGKILL", () =>
    withDirectory(async (directory) => {
      const holder = spawn(process.execPath, [...process.execArgv, HOLDER, directory, "segments"]);
      expect(String((await once(holder.stdout, "data"))[0])).toBe("opened\n");
      expect(await faultOf(await openSegmentLogStore({ directory, storeId: STORE_ID }))).toMatchObject({
        code: "in_use",
        message: expect.stringContaining("is open already"),
      });
      holder.kill("SIGKILL");
      await once(holder, "close");
      const store = await openSegments(directory);
      const again = await openSegmentLogStore({ directory: `${directory}/.`, storeId: STORE_ID });
      expect((await faultOf(again)).code).toBe("in_use");
      expect(await store.append({ entries: [commandEntry(1, 1)] })).toEqual({ kind: "done" });
      await store.close();
      await (await openSegments(directory)).close();
    }));

  test("another node's log is refused and stays as it is, and a log that must exist is never created", () =>
    withDirectory(async (directory) => {
      await (await openSegments(directory)).close();
      const before = await readFile(join(directory, FIRST_SEGMENT));
      const fault = await faultOf(await openSegmentLogStore({ directory, storeId: "node-2" }));
      expect(fault).toMatchObject({ code: "corrupt", message: expect.stringContaining('"node-1", not of "node-2"') });
      expect(await readFile(join(directory, FIRST_SEGMENT))).toEqual(before);
      const missing = { directory: join(directory, "missing"), storeId: STORE_ID, mustExist: true };
      expect(await faultOf(await openSegmentLogStore(missing))).toMatchObject({
        code: "corrupt",
        message: expect.stringContaining("must exist"),
      });
      expect((await readdir(directory)).toSorted()).toEqual([FIRST_SEGMENT, DATABASE_FILE]);
      await writeFile(join(directory, "file"), "");
      const unusable = { directory: join(directory, "file", "log"), storeId: STORE_ID };
      expect((await faultOf(await openSegmentLogStore(unusable))).code).toBe("io_failed");
    }));
});

describe("next to a log in LMDB", () => {
  test("LMDB refuses the text in its place, and changes neither", () =>
    withDirectory(async (directory) => {
      await (await openSegments(directory)).close();
      const segment = await readFile(join(directory, FIRST_SEGMENT));
      const text = await readFile(join(directory, DATABASE_FILE), "utf8");
      expect(text).toMatch(/^This file is not the Raft log\. The log is in the files .* "\.segment"\.\n/);
      expect((await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }))).code).toBe("corrupt");
      expect(await examineLmdbLog({ directory })).toMatchObject({ kind: "damaged" });
      expect(await readFile(join(directory, FIRST_SEGMENT))).toEqual(segment);
      expect(await readFile(join(directory, DATABASE_FILE), "utf8")).toBe(text);
    }));

  test("no new log begins, nor where all segments were removed, and a text that was removed comes back", () =>
    withDirectory(async (directory) => {
      await (await openLmdb(join(directory, "lmdb"))).close();
      const taken = await openSegmentLogStore({ directory: join(directory, "lmdb"), storeId: STORE_ID });
      expect(await faultOf(taken)).toMatchObject({ code: "corrupt", message: expect.stringContaining("in LMDB") });
      const log = join(directory, "log");
      await (await openSegments(log)).close();
      await rm(join(log, DATABASE_FILE));
      await (await openSegments(log)).close();
      expect(await readdir(log)).toContain(DATABASE_FILE);
      await rm(join(log, FIRST_SEGMENT));
      expect((await faultOf(await openSegmentLogStore({ directory: log, storeId: STORE_ID }))).code).toBe("corrupt");
    }));
});

describe("an examination", () => {
  test("returns the state of the store, changes nothing, and reports progress", () =>
    withDirectory(async (directory) => {
      const store = await openSegments(directory);
      await store.append({ entries: commandEntries(1, 1, 9_000), committed: 8_000 });
      await store.append({ entries: commandEntries(3, 9_001, 9_003), hardState: { term: 3, vote: 2 } });
      await store.purge({ term: 1, index: 500 });
      const { state } = store;
      const termRuns = store.termRuns();
      await store.close();
      const { mtimeMs, ctimeMs } = await stat(join(directory, FIRST_SEGMENT));
      const progress: (readonly number[])[] = [];
      const onProgress = (...counts: readonly number[]): void => void progress.push(counts);
      const examination = await examineSegmentLog({ directory, onProgress });
      expect(examination).toEqual({ kind: "intact", storeId: STORE_ID, state, termRuns, entryCount: 8_503 });
      expect(progress).toEqual([
        [4_096, 8_503],
        [8_192, 8_503],
      ]);
      expect(await stat(join(directory, FIRST_SEGMENT))).toMatchObject({ mtimeMs, ctimeMs });
      expect(await examineSegmentLog({ directory: join(directory, "nowhere") })).toEqual({ kind: "missing" });
      await mkdir(join(directory, "odd", FIRST_SEGMENT), { recursive: true });
      expect(await examineSegmentLog({ directory: join(directory, "odd") })).toMatchObject({ kind: "unreadable" });
    }));

  test("names the file of a damaged segment, of a missing one and of one with another name", () =>
    withDirectory(async (directory) => {
      const options = { directory, storeId: STORE_ID, segmentBytes: SEGMENT_BYTES };
      const store = storeOf(await openSegmentLogStore(options));
      const entries = largeEntries(300);
      await appendParts(store, entries);
      await store.close();
      const names = await segmentNames(directory);
      expect(names.length).toBeGreaterThan(3);
      const [first = "", second = "", third = ""] = names.map((name) => join(directory, name));
      const whole = await readFile(first);
      const flipped = Buffer.from(whole);
      const place = whole.indexOf(commandOf(entries[22]));
      flipped.writeUInt8(flipped.readUInt8(place + 60) ^ 0x10, place + 60);
      await writeFile(first, flipped);
      expect(await examineSegmentLog({ directory })).toMatchObject({
        kind: "damaged",
        problem: expect.stringContaining(`${first}: the frame at byte`),
      });
      await writeFile(first, whole);
      await rename(second, join(directory, "elsewhere"));
      expect(await examineSegmentLog({ directory })).toMatchObject({
        kind: "damaged",
        problem: expect.stringMatching(/^entry \d+: the row is missing$/),
      });
      await rename(join(directory, "elsewhere"), second);
      await writeFile(third, await readFile(second));
      expect(await examineSegmentLog({ directory })).toMatchObject({
        kind: "damaged",
        problem: expect.stringContaining("under another name"),
      });
    }));
});

describe("while the log is open", () => {
  test("`verify` finds a bit that flips, and the store refuses writes afterwards", () =>
    withDirectory(async (directory) => {
      const store = await openSegments(directory);
      const entries = largeEntries(40);
      await store.append({ entries });
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 40 });
      const path = join(directory, FIRST_SEGMENT);
      const command = commandOf(entries[16]);
      const handle = await open(path, "r+");
      const place = (await readFile(path)).indexOf(command);
      await handle.write(Uint8Array.of((command[0] ?? 0) ^ 1), 0, 1, place);
      await handle.close();
      expect(await store.verify()).toMatchObject({ kind: "fault", fault: { code: "corrupt" } });
      expect(await store.append({ entries: [commandEntry(1, 41)] })).toMatchObject({ fault: { code: "corrupt" } });
      await store.close();
    }));

  test("a purge removes the files of its entries, and so does a compaction of a closed log", () =>
    withDirectory(async (directory) => {
      const options = { directory, storeId: STORE_ID, segmentBytes: SEGMENT_BYTES };
      const store = storeOf(await openSegmentLogStore(options));
      await appendParts(store, largeEntries(300));
      const before = (await segmentNames(directory)).length;
      expect(await store.purge({ term: 1, index: 100 })).toEqual({ kind: "done" });
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 200 });
      await store.close();
      const after = (await segmentNames(directory)).length;
      expect(after).toBeLessThan(before);
      const compacted = await compactSegmentLog({ ...options, prepare: (log) => log.purge({ term: 1, index: 299 }) });
      expect(compacted).toMatchObject({ kind: "compacted", bytesAfter: expect.any(Number) });
      expect((await segmentNames(directory)).length).toBe(1);
      expect(await examineSegmentLog({ directory })).toMatchObject({ kind: "intact", entryCount: 1 });
    }));

  test("a full disk is a typed fault; the log can be read and opened, and a purge makes room", async (context) =>
    withSmallDisk(context, async (directory) => {
      await fillFileSystem(join(directory, "log"));
    }));

  async function fillFileSystem(directory: string): Promise<void> {
    const options = { directory, storeId: STORE_ID, segmentBytes: SEGMENT_BYTES };
    const store = storeOf(await openSegmentLogStore(options));
    const acknowledged = await fillDisk(store);
    await store.close();
    const reopened = storeOf(await openSegmentLogStore(options));
    expect(reopened.state.last.index).toBe(acknowledged);
    expect(reopened.state.hardState).toEqual({ term: acknowledged, vote: 1 });
    expect(await reopened.purge({ term: 1, index: acknowledged - 2 })).toEqual({ kind: "done" });
    await reopened.close();
    const roomy = storeOf(await openSegmentLogStore(options));
    expect(await roomy.append({ entries: [commandEntry(1, acknowledged + 1, 20_000)] })).toEqual({ kind: "done" });
    await roomy.close();
  }
});
