import { runInNewContext } from "node:vm";
import type { LogEntry, LogStore } from "@aspenjs/ports";
import { AssertionFailure } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { createMemoryLogStore, MemoryDisk } from "../src/memory/index.ts";
import { COMMAND_BYTES_MAX } from "../src/rows/entry-codec.ts";
import { compactSegmentLog } from "../src/segments/index.ts";
import { commandEntries, commandEntry } from "../src/testing/sample-entries.ts";
import { openLmdb, openSegments, STORE_ID, storeOf, withDirectory } from "./temporary-log.ts";

const disks = new Map<string, MemoryDisk>();

async function openMemory(directory: string): Promise<LogStore> {
  const disk = disks.get(directory) ?? new MemoryDisk();
  disks.set(directory, disk);
  return storeOf(await createMemoryLogStore({ storeId: STORE_ID, disk }));
}

function entryOf(index: number, command: Uint8Array, term = 1): LogEntry {
  return { term, index, payload: { kind: "command", command } };
}

function commandsIn(store: LogStore): Uint8Array[] {
  const read = store.read(store.state.purged.index + 1, store.state.last.index + 1, Infinity);
  if (read.kind !== "entries") throw new Error(read.kind);
  return read.entries.flatMap(({ payload }) => (payload.kind === "command" ? [payload.command] : []));
}

const textsIn = (store: LogStore): string[] => commandsIn(store).map((bytes) => new TextDecoder().decode(bytes));

describe.each([
  ["memory", openMemory],
  ["segments", openSegments],
  ["LMDB", openLmdb],
])("a log in %s", (_name, open) => {
  test("LC6: neither a reused buffer nor a changed result changes an entry", () =>
    withDirectory(async (directory) => {
      const store = await open(directory);
      const scratch = Buffer.alloc(3);
      for (const [position, order] of ["oak", "elm", "ash"].entries()) {
        scratch.write(order);
        await store.append({ entries: [entryOf(position + 1, scratch)] });
      }
      for (const command of commandsIn(store)) command.fill(0);
      expect(textsIn(store)).toEqual(["oak", "elm", "ash"]);
      await store.close();
    }));

  test("LC6: reused objects for the vote and the purge point do not change the next header", () =>
    withDirectory(async (directory) => {
      const store = await open(directory);
      const [hardState, through] = [
        { term: 1, vote: 2 },
        { term: 1, index: 1 },
      ];
      await store.append({ entries: commandEntries(1, 1, 2), hardState });
      await store.purge(through);
      [hardState.vote, through.index] = [3, 2];
      await store.append({ entries: [commandEntry(1, 3)] });
      await store.close();
      const again = await open(directory);
      expect(again.state).toMatchObject({ hardState: { vote: 2 }, purged: { index: 1 } });
      await again.close();
    }));

  test("LC5: the largest command opens again at the largest position, and one more byte is refused", () =>
    withDirectory(async (directory) => {
      const store = await open(directory);
      const [term, index] = [2 ** 52, 2 ** 52];
      await store.reset({ term, index: index - 1 });
      const append = (byteLength: number) =>
        store.append({ entries: [entryOf(index, new Uint8Array(byteLength), term)] });
      await expect(append(COMMAND_BYTES_MAX + 1)).rejects.toMatchObject({ code: "value_too_large" });
      expect(await append(COMMAND_BYTES_MAX)).toEqual({ kind: "done" });
      await store.close();
      const again = await open(directory);
      expect(commandsIn(again).map(({ byteLength }) => byteLength)).toEqual([COMMAND_BYTES_MAX]);
      await again.close();
    }));
});

test("bytes of another realm, as in Jest, are stored as bytes", async () => {
  const store = await openMemory("realm");
  await store.append({ entries: [entryOf(1, runInNewContext("Uint8Array.of(111, 97, 107)"))] });
  await store.close();
  expect(textsIn(await openMemory("realm"))).toEqual(["oak"]);
});

test("a node's own log copies nothing, and treats a gap as a bug", async () => {
  const store = storeOf(await createMemoryLogStore({ storeId: STORE_ID, isCallerTrusted: true }));
  const command = Uint8Array.of(1);
  await store.append({ entries: [entryOf(1, command)] });
  expect(commandsIn(store)[0]).toBe(command);
  expect(() => store.append({ entries: [entryOf(3, command)] })).toThrow(AssertionFailure);
});

test("a compaction whose `prepare` is refused releases the log", () =>
  withDirectory(async (directory) => {
    await (await openSegments(directory)).close();
    const compaction = compactSegmentLog({
      directory,
      storeId: STORE_ID,
      prepare: (log) => log.purge({ term: 1, index: 9 }),
    });
    await expect(compaction).rejects.toMatchObject({ code: "invalid_request" });
    await (await openSegments(directory)).close();
  }));
