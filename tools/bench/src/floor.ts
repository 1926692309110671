import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import { callFor, repeat } from "./harness/callers.ts";
import { TemporaryDirectory } from "./harness/clean-up.ts";
import { printTable } from "./harness/table.ts";

const MEASURE_MS = 2_000;
const BLOCK_BYTES = 4_096;
const ENTRY_BYTES = 300;

/** Prints the speed of the disk alone. It bounds a cluster's speed, because every write is synced before it is acknowledged. */
export async function printFloor(): Promise<void> {
  const { path, remove } = new TemporaryDirectory();
  const rows = [
    ["append 4 KiB + fdatasync", measureSync(join(path, "plain"))],
    ["log store, synced batches of 1 entry", await measureLog(join(path, "one"), 1)],
    ["log store, synced batches of 256 entries", await measureLog(join(path, "many"), 256)],
  ];
  remove();
  printTable(["floor", "per second"], rows);
}

function measureSync(path: string): number {
  const file = openSync(path, "w");
  const block = Buffer.alloc(BLOCK_BYTES, 7);
  const startMs = performance.now();
  let count = 0;
  while (performance.now() - startMs < MEASURE_MS) {
    writeSync(file, block);
    fdatasyncSync(file);
    count += 1;
  }
  closeSync(file);
  return Math.round((count * 1_000) / (performance.now() - startMs));
}

/** Returns how many batches a second the log store appends and syncs, one after the other. */
async function measureLog(directory: string, batchEntries: number): Promise<number> {
  const opened = await openSegmentLogStore({ directory, storeId: "floor" });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const { store } = opened;
  const command = new Uint8Array(ENTRY_BYTES).fill(7);
  const { perSecond } = await callFor(1, MEASURE_MS, async () => {
    const first = store.state.last.index + 1;
    const entries = repeat(batchEntries, (position) => ({
      term: 1,
      index: first + position,
      payload: { kind: "command", command } as const,
    }));
    const outcome = await store.append({ entries });
    if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  });
  await store.close();
  return perSecond;
}
