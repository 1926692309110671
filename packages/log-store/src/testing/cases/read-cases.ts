import { deepEqual } from "node:assert/strict";
import type { LogStore } from "@aspenjs/ports";
import { assertDone, assertIndexes, assertRefused } from "./log-assertions.ts";
import { test } from "./log-store-subject.ts";
import { commandEntries, commandEntry } from "../sample-entries.ts";

/**
 * Yields the store twice: first with its entries still in memory, then after a restart, when they come from the disk.
 */
async function* freshAndRestarted(store: LogStore, reopen: () => Promise<LogStore>): AsyncGenerator<LogStore> {
  yield store;
  yield await reopen();
}

async function writeTen(store: LogStore): Promise<void> {
  await assertDone(store.append({ entries: commandEntries(1, 1, 10) }));
}

export const readCases = [
  test("ranges are half open, and may be empty", async (fresh, reopen) => {
    await writeTen(fresh);
    for await (const store of freshAndRestarted(fresh, reopen)) {
      assertIndexes(store.read(1, 11, 10_000), [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
      assertIndexes(store.read(5, 7, 10_000), [5, 6]);
      assertIndexes(store.read(10, 11, 10_000), [10]);
      assertIndexes(store.read(4, 4, 10_000), []);
      assertIndexes(store.read(11, 11, 10_000), []);
    }
  }),
  test("a read returns as many entries as fit its bytes, and at least one", async (fresh, reopen) => {
    await writeTen(fresh);
    for await (const store of freshAndRestarted(fresh, reopen)) {
      assertIndexes(store.read(3, 11, 0), [3]);
      assertIndexes(store.read(3, 11, 1), [3]);
      const some = store.read(3, 11, 40);
      deepEqual(some.kind === "entries" && some.entries.length > 0 && some.entries.length < 8, true);
    }
  }),
  test("reading beyond the last entry is a bug of the caller", async (fresh, reopen) => {
    await writeTen(fresh);
    for await (const store of freshAndRestarted(fresh, reopen)) {
      await assertRefused(store, () => store.read(1, 12, 100));
      await assertRefused(store, () => store.read(12, 12, 100));
      await assertRefused(store, () => store.read(5, 4, 100));
    }
  }),
  test("a range that starts at or below the purge point is answered with the purge point", async (fresh, reopen) => {
    await writeTen(fresh);
    await assertDone(fresh.purge({ term: 1, index: 6 }));
    for await (const store of freshAndRestarted(fresh, reopen)) {
      const purged = { kind: "purged", purged: { term: 1, index: 6 } };
      deepEqual(store.read(1, 11, 100), purged);
      deepEqual(store.read(6, 6, 100), purged);
      deepEqual(store.read(0, 0, 100), purged);
      assertIndexes(store.read(7, 11, 10_000), [7, 8, 9, 10]);
    }
  }),
  test("term runs cover the log through appends, truncations and purges", async (fresh, reopen) => {
    const entries = [1, 1, 2, 2, 2, 5, 5].map((term, position) => commandEntry(term, position + 1));
    await assertDone(fresh.append({ entries }));
    deepEqual(fresh.termRuns(), [
      { term: 1, firstIndex: 1 },
      { term: 2, firstIndex: 3 },
      { term: 5, firstIndex: 6 },
    ]);
    await assertDone(fresh.append({ truncateFrom: 6, entries: [] }));
    deepEqual(fresh.termRuns().at(-1), { term: 2, firstIndex: 3 });
    await assertDone(fresh.append({ truncateFrom: 5, entries: [commandEntry(7, 5), commandEntry(8, 6)] }));
    await assertDone(fresh.purge({ term: 2, index: 3 }));
    for await (const store of freshAndRestarted(fresh, reopen)) {
      deepEqual(store.termRuns(), [
        { term: 2, firstIndex: 4 },
        { term: 7, firstIndex: 5 },
        { term: 8, firstIndex: 6 },
      ]);
    }
  }),
];
