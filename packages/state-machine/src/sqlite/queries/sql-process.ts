/**
 * The script of a process that answers queries, one at a time. It is a process and not a thread because only the end of
 * the process stops SQLite in the middle of a statement: this build of SQLite has no progress callback, and a thread
 * cannot be terminated while it runs native code.
 *
 * The parent process kills it when a query takes too long. Its own watchdog thread kills it when the parent is gone, or
 * when it uses too much memory.
 *
 * The first query waits for this process, so it imports little, and gets its limits as arguments.
 */
import { closeSync, existsSync, openSync, readSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { assert } from "@aspenjs/runtime/internal";
import { startThread } from "@aspenjs/runtime/internal/fs";
import { SqlStatementGate } from "./sql-statement-gate.ts";
import { performSqlTask, type SqlProcessMessage, type SqlTask, type SqlTaskOutcome } from "./sql-task.ts";
import type { SqlWatchdogOptions } from "./sql-watchdog.ts";
import { script } from "./sql-watchdog.script.ts";

assert(process.send !== undefined, "the query process has a channel to its parent");
const send = process.send.bind(process);
const [graceMs, memoryBytesMax] = process.argv.slice(2).map(Number);
assert(graceMs !== undefined && memoryBytesMax !== undefined, "the parent gives the limits of the process");
const workerData: SqlWatchdogOptions = { parentPid: process.ppid, graceMs, memoryBytesMax };
const watchdog = startThread(script, {
  name: "aspen-sql-watchdog",
  workerData,
});
const gate = new SqlStatementGate();

const WAL_HEADER_BYTES = 32;

/**
 * Runs one query. It opens the database with `readonly_shm`, so that SQLite never writes the WAL's shared index file.
 * The reason: a host program that opens and closes the state's files itself loses its POSIX locks on them. SQLite in
 * this process would then take the index file for unused and truncate it, which kills the host with SIGBUS. A
 * `readonly_shm` reader cannot keep the WAL from being restarted, so the query is repeated if the WAL's header has
 * changed meanwhile.
 */
function answer(task: SqlTask): SqlTaskOutcome {
  if (process.platform === "win32") return performSqlTask(task, gate);
  const databasePath = `${pathToFileURL(task.databasePath).href}?readonly_shm=1`;
  for (;;) {
    const before = walHeader(task);
    const outcome = performSqlTask({ ...task, databasePath }, gate);
    if (before === walHeader(task) || (before === "" && outcome.kind === "read")) return outcome;
  }
}

function walHeader({ databasePath }: SqlTask): string {
  if (!existsSync(`${databasePath}-wal`)) return "";
  const file = openSync(`${databasePath}-wal`, "r");
  const header = Buffer.alloc(WAL_HEADER_BYTES);
  const length = readSync(file, header);
  closeSync(file);
  return header.toString("hex", 0, length);
}

process.on("message", (task: SqlTask) => {
  watchdog.postMessage({ deadlineMs: task.deadlineMs });
  const outcome = answer(task);
  watchdog.postMessage({ deadlineMs: undefined });
  send(outcome);
});
process.on("disconnect", () => process.exit());
// Report the start only when the watchdog thread has loaded too, so that the first query has the CPU to itself.
watchdog.once("message", () => {
  const message: SqlProcessMessage = { kind: "started" };
  send(message);
});
// Ctrl-C on a terminal signals every process there. The parent decides when this one ends.
process.on("SIGINT", () => {});
