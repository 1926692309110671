/**
 * Usage: crash-child DIRECTORY SEED [DONOR_DIRECTORY]. Its parent kills it.
 *
 * Applies the crash log from the position of its state on, in random batches, with checkpoints, flushes and snapshots.
 * With a donor it first installs the donor's snapshot. Prints `applied`, `stored INDEX` after each flush, and
 * `installing`.
 */
import { writeSync } from "node:fs";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { installFrom } from "../../src/testing/applying.ts";
import { crashLog } from "../crash/crash-log.ts";
import { scriptLog } from "../sqlite/script-log.ts";
import { openMachine } from "../sqlite/sqlite-subject.ts";

const [directory = "", seed = "0", donorDirectory] = process.argv.slice(2);
const log = crashLog();
const random = new SeededRandom(Number(seed));
/** In some runs no entry is stored before the next explicit flush. */
const flushBounds = {
  flushAfterEntries: random.pick([random.between(1, 500), 1_000_000]),
  flushAfterBytes: random.pick([5_000, 100_000, 10_000_000]),
};
const machine = await openMachine({
  directory,
  log: scriptLog(log),
  checkpointAfterBytes: 200_000,
  flushBounds,
});

/** Synchronous, so that the parent gets every line that was printed before the kill. */
function print(line: string): void {
  writeSync(1, `${line}\n`);
}

async function applyBatch(): Promise<void> {
  const from = machine.appliedState.lastApplied.index;
  const outcome = await machine.apply(log.slice(from, from + random.between(1, 40)));
  if (outcome.kind === "fault") throw new Error(outcome.fault.message);
  print("applied");
}

if (donorDirectory !== undefined) {
  for (let count = 0; count < 5; count += 1) await applyBatch();
  const donor = await openMachine({ directory: donorDirectory, maintenance: "inline" });
  print("installing");
  await installFrom(donor, machine);
  print(`stored ${machine.appliedState.lastApplied.index}`);
}
let snapshot: Promise<unknown> = Promise.resolve();
// At the end of the log it continues with flushes and snapshots.
for (let round = 0; ; round += 1) {
  await applyBatch();
  if (round % 30 === 5) snapshot = snapshot.then(() => machine.takeSnapshot());
  if (round % 50 === 0) await snapshot;
  if (round % 20 !== 10) continue;
  const flushed = await machine.flush();
  if (flushed.kind === "flushed") print(`stored ${flushed.durable.index}`);
}
