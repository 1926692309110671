import { spawnSync } from "node:child_process";
import { open, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { LogEntry } from "@aspenjs/ports";
import { describe, expect, test } from "vitest";
import { openLmdbLogStore } from "../../src/lmdb/index.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { commandEntries, commandEntry } from "../../src/testing/sample-entries.ts";
import { damageCopies } from "./damaged-copies.ts";
import { faultOf, fillDisk, openLmdb, STORE_ID, withDirectory, withSmallDisk } from "../temporary-log.ts";

async function fill(directory: string, entries: readonly LogEntry[]): Promise<void> {
  const store = await openLmdb(directory);
  expect(await store.append({ entries, hardState: { term: 1, vote: 1 } })).toEqual({ kind: "done" });
  await store.close();
}

/** Every place of the bytes in the file: LMDB copies pages when it changes them, and old copies stay. */
function occurrences(file: Uint8Array, bytes: Uint8Array): readonly number[] {
  const haystack = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  const found: number[] = [];
  for (let at = haystack.indexOf(bytes); at !== -1; at = haystack.indexOf(bytes, at + 1)) found.push(at);
  return found;
}

describe("a damaged file", () => {
  test("a flipped bit in an entry is found at open, and the fault names the entry and the remedy", () =>
    withDirectory(async (directory) => {
      const entries = commandEntries(1, 1, 40).map((entry) => commandEntry(1, entry.index, 100 + entry.index));
      await fill(directory, entries);
      const file = join(directory, DATABASE_FILE);
      const bytes = await readFile(file);
      const victim = entries[22]?.payload;
      const command = victim?.kind === "command" ? victim.command : new Uint8Array();
      const places = occurrences(bytes, command);
      expect(places.length).toBeGreaterThan(0);
      for (const place of places) bytes[place + 60] = (bytes[place + 60] ?? 0) ^ 0x10;
      await writeFile(file, bytes);
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
      expect(fault.code).toBe("corrupt");
      expect(fault.message).toMatch(/^entry 23: the row does not match its hash.*do not repair them by hand$/);
    }));

  test("`verify` finds a bit that flips while the store is open, and the store refuses writes afterwards", () =>
    withDirectory(async (directory) => {
      const store = await openLmdb(directory);
      const entries = commandEntries(1, 1, 40).map((entry) => commandEntry(1, entry.index, 100 + entry.index));
      await store.append({ entries });
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 40 });
      const file = join(directory, DATABASE_FILE);
      const victim = entries[16]?.payload;
      const command = victim?.kind === "command" ? victim.command : new Uint8Array();
      const handle = await open(file, "r+");
      for (const place of occurrences(await readFile(file), command)) {
        await handle.write(Uint8Array.of((command[0] ?? 0) ^ 1), 0, 1, place);
      }
      await handle.close();
      expect(await store.verify()).toMatchObject({ kind: "broken", index: 17 });
      expect(await store.append({ entries: [commandEntry(1, 41)] })).toMatchObject({ fault: { code: "corrupt" } });
      await store.close();
    }));

  test("a file that is cut short ends its probe, not this process", () =>
    withDirectory(async (directory) => {
      await fill(
        directory,
        commandEntries(1, 1, 200).map((entry) => commandEntry(1, entry.index, 3_000)),
      );
      const file = join(directory, DATABASE_FILE);
      await truncate(file, 40_960);
      const fault = await faultOf(await openLmdbLogStore({ directory, storeId: STORE_ID }));
      expect(fault.code).toBe("corrupt");
      expect(fault.message).toMatch(/is damaged: the file ends at 40960/);
    }));

  test("a file with bytes overwritten anywhere opens with a typed fault or with the whole log", async () => {
    await damageCopies(3, 4);
  });
});

describe("a disk that is full", () => {
  test("without its lock file, which a backup leaves out, a log is `disk_full`: LMDB would end the process", (context) =>
    withSmallDisk(context, async (directory) => {
      const log = join(directory, "log");
      await fill(log, commandEntries(1, 1, 10));
      await rm(join(log, `${DATABASE_FILE}-lock`));
      await expect(writeFile(join(directory, "other"), new Uint8Array(2 ** 20))).rejects.toThrow("ENOSPC");
      const fault = await faultOf(await openLmdbLogStore({ directory: log, storeId: STORE_ID }));
      expect(fault).toMatchObject({ code: "disk_full", message: expect.stringContaining("the disk is full") });
    }));

  test("a full file system is a typed fault, after which the store refuses writes, can be read, and reopens", (context) =>
    withSmallDisk(context, fillFileSystem));

  test("a write that fails on a full disk corrupts no memory", (context) =>
    withSmallDisk(context, async (directory) => {
      const program = fileURLToPath(new URL("../programs/fill-disk.ts", import.meta.url));
      const run = spawnSync(process.execPath, [...process.execArgv, program, directory, "60"], { encoding: "utf8" });
      expect([run.status, run.signal], run.stderr.slice(-2_000)).toEqual([0, null]);
    }));

  async function fillFileSystem(directory: string): Promise<void> {
    const log = join(directory, "log");
    const store = await openLmdb(log);
    const acknowledged = await fillDisk(store);
    await store.close();
    const reopened = await openLmdb(log);
    expect(reopened.state.last.index).toBe(acknowledged);
    expect(reopened.state.hardState).toEqual({ term: acknowledged, vote: 1 });
    // A purge makes room on a full disk. LMDB uses the freed pages again from the second transaction on.
    expect(await reopened.purge({ term: 1, index: acknowledged - 2 })).toEqual({ kind: "done" });
    const hardState = { term: acknowledged + 1, vote: 1 };
    expect(await reopened.append({ entries: [], hardState })).toEqual({ kind: "done" });
    expect(await reopened.append({ entries: [commandEntry(1, acknowledged + 1, 20_000)] })).toEqual({ kind: "done" });
    await reopened.close();
  }
});
