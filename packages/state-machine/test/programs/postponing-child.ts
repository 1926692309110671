/**
 * Usage: postponing-child DIRECTORY FLUSHES CHECKPOINT_BYTES. Flushes large values while further entries arrive, so that
 * checkpoints are postponed. Each entry fills four keys with its own index. After each flush, the program prints the
 * index that the state machine calls durable, and the length of the WAL.
 */
import { statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import { LogScript } from "../../src/testing/index.ts";
import { assembleMachine } from "../sqlite/sqlite-subject.ts";

/** A flush of smaller values would run without `writing`, which applies the next entry during the flush. */
const VALUE_BYTES = 20_000;

const [directory = "", flushCount, checkpointAfterBytes] = process.argv.slice(2);
const log = new LogScript();
const inline = new InlineMaintenance();

const machine = await assembleMachine(directory, {
  checkpointAfterBytes: Number(checkpointAfterBytes),
  freeDiskBytes: async () => Infinity,
  writing: {
    run: async (task) => {
      if (task.kind === "write") await applyNext();
      return inline.run(task);
    },
    close: () => inline.close(),
  },
});

async function applyNext(): Promise<void> {
  const value = new Uint8Array(VALUE_BYTES).fill(log.entries.length + 1);
  await machine.apply([log.write({ kind: "setMulti", pairs: ["a", "b", "c", "d"].map((key) => ({ key, value })) })]);
}

await applyNext();
for (let count = 0; count < Number(flushCount); count += 1) {
  const outcome = await machine.flush();
  if (outcome.kind !== "flushed") throw new Error(outcome.fault.message);
  const walBytes = statSync(join(directory, "state.sqlite-wal")).size;
  writeSync(1, `${JSON.stringify({ durableIndex: outcome.durable.index, walBytes })}\n`);
}
