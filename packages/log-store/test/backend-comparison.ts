import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { encodeEntry } from "../src/rows/entry-codec.ts";
import { createMemoryLogStore } from "../src/memory/index.ts";
import { ModelLog } from "../src/testing/model-log.ts";
import { nextOperation, perform, readWholeLog } from "../src/testing/log-workload.ts";
import { openLmdbDirectly } from "./lmdb/direct-lmdb.ts";
import { openSegments, STORE_ID, storeOf, withDirectory } from "./temporary-log.ts";

/** Performs the same random operations on a log in memory and on those on disks, and compares them after each. */
export async function compareBackends(seed: number): Promise<void> {
  await withDirectory(async (directory) => {
    const random = new SeededRandom(seed);
    const model = new ModelLog();
    const disks = [await openLmdbDirectly(`${directory}/lmdb`), await openSegments(`${directory}/segments`)];
    const memory = storeOf(await createMemoryLogStore({ storeId: STORE_ID }));
    for (let count = 0; count < 60; count += 1) {
      const operation = nextOperation(random, model);
      model.apply(operation);
      const outcomes = Promise.all([memory, ...disks].map((store) => perform(store, operation)));
      if (random.below(3) === 0) expect(new Set((await outcomes).map(({ kind }) => kind))).toEqual(new Set(["done"]));
      const encodedBytes = model.entries.reduce((sum, entry) => sum + encodeEntry(entry).byteLength, 0);
      const bytesMax = random.below(3_000);
      for (const disk of disks) {
        expect(disk.state).toEqual(memory.state);
        expect(disk.chainTip).toEqual(memory.chainTip);
        expect(disk.termRuns()).toEqual(memory.termRuns());
        const { purged, last } = disk.state;
        expect(disk.byteLength(purged.index + 1, last.index + 1)).toBe(encodedBytes);
        expect(readWholeLog(disk, bytesMax)).toEqual(readWholeLog(memory, bytesMax));
      }
    }
    for (const disk of disks) {
      expect(await disk.verify()).toEqual(await memory.verify());
      await disk.close();
    }
  });
}
