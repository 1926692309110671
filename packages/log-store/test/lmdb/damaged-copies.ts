import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LogEntry } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { examineLmdbLog, openLmdbLogStore } from "../../src/lmdb/index.ts";
import { DATABASE_FILE } from "../../src/lmdb/database-file.ts";
import { ModelLog } from "../../src/testing/model-log.ts";
import { nextOperation, perform, readWholeLog } from "../../src/testing/log-workload.ts";
import { commandEntry } from "../../src/testing/sample-entries.ts";
import { openLmdbDirectly } from "./direct-lmdb.ts";
import { STORE_ID, withDirectory } from "../temporary-log.ts";

const PAGE_BYTES = 4_096;
const PAGE_HEAD_BYTES = 40;

/** Fills a log that has free pages, and values of several pages. @returns its entries */
async function fillWithHistory(directory: string, random: SeededRandom): Promise<readonly LogEntry[]> {
  const store = await openLmdbDirectly(directory);
  const model = new ModelLog();
  for (let count = 0; count < 150; count += 1) {
    const operation = nextOperation(random, model);
    model.apply(operation);
    expect(await perform(store, operation)).toEqual({ kind: "done" });
  }
  await store.close();
  return model.entries;
}

/**
 * Opens copies of a log with a few bytes overwritten. Each must give a typed fault or the whole log, and never end this
 * process. An examination must find every damage that opening finds.
 */
export async function damageCopies(seed: number, copyCount: number): Promise<void> {
  await withDirectory(async (root) => {
    const random = new SeededRandom(seed);
    const intact = join(root, "intact");
    await mkdir(intact);
    const entries = await fillWithHistory(intact, random);
    const bytes = await readFile(join(intact, DATABASE_FILE));
    for (let copy = 0; copy < copyCount; copy += 1) {
      const directory = join(root, `copy-${copy}`);
      await mkdir(directory);
      const damaged = Uint8Array.from(bytes);
      // Half of the damage is in the heads of pages, where it harms LMDB most.
      const anywhere = random.below(damaged.byteLength - 48);
      const place = copy % 2 === 0 ? anywhere : anywhere - (anywhere % PAGE_BYTES) + random.below(PAGE_HEAD_BYTES);
      damaged.set(random.bytes(1 + random.below(8)), place);
      await writeFile(join(directory, DATABASE_FILE), damaged);
      await openDamagedCopy(directory, entries, `byte ${place}`);
    }
  });
}

async function openDamagedCopy(directory: string, entries: readonly LogEntry[], where: string): Promise<void> {
  const examination = await examineLmdbLog({ directory });
  const outcome = await openLmdbLogStore({ directory, storeId: STORE_ID });
  if (outcome.kind === "fault") {
    expect(outcome.fault.code, `${where}: ${outcome.fault.message}`).toBe("corrupt");
    expect(examination.kind, where).toBe("damaged");
    return;
  }
  const { store } = outcome;
  expect(readWholeLog(store), where).toEqual(entries);
  for (let count = 0; count < 10; count += 1) {
    const { term, index } = store.state.last;
    // Damage to the list of free pages may still show here, as a fault.
    await store.append({ entries: [commandEntry(term, index + 1, 5_000)] });
  }
  await store.close();
}
