/**
 * Usage: append-in-thread DIRECTORY COUNT. As `append-batches`, but as a lone node in a worker thread. Its clock stands still, so
 * that the disk counts as fast on any machine.
 */
import { writeSync } from "node:fs";
import { isMainThread, Worker } from "node:worker_threads";
import { commandEntries } from "../../src/testing/sample-entries.ts";
import { openSegments } from "../temporary-log.ts";

if (isMainThread) void new Worker(import.meta.filename, { argv: process.argv.slice(2) });
else {
  const [directory = "", count = ""] = process.argv.slice(2);
  performance.now = () => 0;
  const store = await openSegments(directory);
  writeSync(1, "opened\n");
  for (let first = 1; first < 2 * Number(count); first += 2) {
    const entries = commandEntries(1, first, first + 1);
    const outcome = await store.append({ entries, committed: first, isAlone: true });
    writeSync(1, outcome.kind === "done" ? `done ${first + 1}\n` : `fault ${outcome.fault.code}\n`);
    if (outcome.kind !== "done") break;
  }
  await store.close();
}
