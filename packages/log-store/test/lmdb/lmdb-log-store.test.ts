import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LogStore } from "@aspenjs/ports";
import { describe, expect, test } from "vitest";
import { limits } from "../../src/limits.ts";
import { logStoreCases, type LogStoreSubject } from "../../src/testing/index.ts";
import { readWholeLog } from "../../src/testing/log-workload.ts";
import { commandEntries } from "../../src/testing/sample-entries.ts";
import { openLmdbDirectly } from "./direct-lmdb.ts";
import { withDirectory } from "../temporary-log.ts";

class LmdbSubject implements LogStoreSubject {
  #directory = "";
  #store: LogStore | undefined;

  async open(): Promise<LogStore> {
    await this.dispose();
    this.#directory = await mkdtemp(join(tmpdir(), "aspen-log-"));
    this.#store = await openLmdbDirectly(this.#directory);
    return this.#store;
  }

  async reopen(): Promise<LogStore> {
    await this.#store?.close();
    this.#store = await openLmdbDirectly(this.#directory);
    return this.#store;
  }

  async dispose(): Promise<void> {
    await this.#store?.close();
    if (this.#directory !== "") await rm(this.#directory, { recursive: true, maxRetries: 5 });
    this.#directory = "";
  }
}

describe("LMDB log store", () => {
  for (const { name, run } of logStoreCases) {
    test(name, async () => {
      const subject = new LmdbSubject();
      try {
        await run(subject);
      } finally {
        await subject.dispose();
      }
    });
  }

  test("reads entries from the disk that are no longer in memory, and removes many purged rows in several transactions", () =>
    withDirectory(async (directory) => {
      const count = limits.recentEntriesMax + 1_000;
      let store = await openLmdbDirectly(directory);
      for (let first = 1; first <= count; first += 1_000) {
        void store.append({ entries: commandEntries(1, first, Math.min(count, first + 999)) });
      }
      expect(await store.append({ entries: [], committed: count })).toEqual({ kind: "done" });
      const old = store.read(100, 110, 100_000);
      expect(old).toEqual({ kind: "entries", entries: commandEntries(1, 100, 109) });
      expect(readWholeLog(store, 100_000)).toEqual(commandEntries(1, 1, count));
      const tip = store.chainTip;
      expect(await store.purge({ term: 1, index: count - 3 })).toEqual({ kind: "done" });
      // Closed while rows are still being removed: the header already names the live ones.
      await store.close();
      store = await openLmdbDirectly(directory);
      expect(store.state.purged.index).toBe(count - 3);
      expect(store.chainTip).toEqual(tip);
      expect(readWholeLog(store)).toEqual(commandEntries(1, count - 2, count));
      expect(await store.append({ entries: commandEntries(2, count + 1, count + 2) })).toEqual({ kind: "done" });
      expect(await store.verify()).toEqual({ kind: "intact", entryCount: 5 });
      await store.close();
    }));
});
