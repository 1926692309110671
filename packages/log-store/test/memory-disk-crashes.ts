import type { StorageOutcome } from "@aspenjs/ports";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import { createMemoryLogStore, MemoryDisk } from "../src/memory/index.ts";
import { assertSameLog } from "../src/testing/cases/log-assertions.ts";
import { ModelLog } from "../src/testing/model-log.ts";
import { nextOperation, perform } from "../src/testing/log-workload.ts";
import { STORE_ID, storeOf } from "./temporary-log.ts";

const CRASHES = 5;

/** Lets all promises settle that need no timer. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
}

/** Crashes a memory disk during random operations: no acknowledged operation may be lost, and none may be there in part. */
export async function crashMemoryDisk(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const disk = new MemoryDisk();
  let model = new ModelLog();
  for (let crash = 1; crash <= CRASHES; crash += 1) {
    const { histories, acknowledgedCount } = await writeUntilCrash(disk, model, random);
    const survivor = storeOf(await createMemoryLogStore({ disk, storeId: STORE_ID }));
    // An operation that changes nothing is acknowledged without a transaction, so a later state is correct too.
    const found = histories.slice(acknowledgedCount).find((candidate) => isSameLog(survivor, candidate));
    expect(found, `seed ${seed}, crash ${crash}, ${acknowledgedCount} acknowledged`).toBeDefined();
    model = found ?? model;
    await survivor.close();
  }
}

/** @returns the log after each operation, the first one being the log before them */
async function writeUntilCrash(disk: MemoryDisk, start: ModelLog, random: SeededRandom) {
  const store = storeOf(await createMemoryLogStore({ disk, storeId: STORE_ID }));
  assertSameLog(store, start);
  disk.setSync("manual");
  const histories = [start.copy()];
  let acknowledgedCount = 0;
  const onOutcome = (outcome: StorageOutcome): void => {
    expect(outcome.kind).toBe("done");
    acknowledgedCount += 1;
  };
  for (let count = random.below(25); count > 0; count -= 1) {
    const next = (histories.at(-1) ?? start).copy();
    const operation = nextOperation(random, next);
    next.apply(operation);
    histories.push(next);
    void perform(store, operation).then(onOutcome);
    if (random.below(3) === 0) await settle();
    if (random.below(4) === 0) disk.completeSync();
  }
  await settle();
  disk.crash({ keptBatches: random.below(disk.unsyncedBatchCount + 1) });
  disk.setSync("immediate");
  return { histories, acknowledgedCount };
}

function isSameLog(...[store, model]: Parameters<typeof assertSameLog>): boolean {
  try {
    assertSameLog(store, model);
    return true;
  } catch {
    return false;
  }
}
