import { existsSync, readdirSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine, SqlReadResult } from "@aspenjs/kv";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { PreparedSqlProcesses } from "../../src/sqlite/queries/sql-process-start.ts";
import { newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";

const hasProc = existsSync("/proc/self/task");

let directory: string;
let machine: KeyValueStateMachine;
beforeEach(async () => {
  directory = await newDirectory();
  machine = await openMachine({ directory: join(directory, "state"), sqlProcessesPrepared: 2 });
});
afterEach(async () => {
  await machine.close();
  await rm(directory, { recursive: true });
});

async function query(): Promise<SqlReadResult["rows"]> {
  if (machine.sql === undefined) throw new Error("this machine has SQL");
  const common = { parameters: [], keyPrefixes: [], appliedIndexMin: 0, deadlineMs: 20_000 };
  return (await machine.sql.read({ ...common, sql: "SELECT 1" })).rows;
}

/** The children of this process, including those that have ended and whose exit it has not noticed yet. */
function childPids(): number[] {
  const pids = readdirSync("/proc/self/task").flatMap((thread) =>
    readFileSync(`/proc/self/task/${thread}/children`, "utf8").split(" ").filter(Boolean).map(Number),
  );
  return pids.sort((left, right) => left - right);
}

function programOf(pid: number): string {
  return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0")[0] ?? "";
}

test.runIf(hasProc)("queries run in processes that were created with the machine, and end with it", async () => {
  const created = childPids();
  expect(created.map(programOf)).toEqual(["/bin/sh", "/bin/sh"]);
  expect(await query()).toEqual([[1]]);
  expect(childPids()).toEqual(created);
  const started = created.filter((pid) => programOf(pid) === process.execPath);
  expect(started).toHaveLength(1);
  // It sees nothing of the environment of this process.
  expect(readFileSync(`/proc/${started[0]}/environ`, "utf8")).not.toMatch(/PATH=|HOME=|PWD=/);
  await machine.close();
  await expect.poll(childPids, { timeout: 20_000 }).toEqual([]);
});

test.runIf(hasProc)("when they were killed, a query starts another process", async () => {
  for (const pid of childPids()) process.kill(pid, "SIGKILL");
  await expect.poll(childPids).toEqual([]);
  expect(await query()).toEqual([[1]]);
  expect(childPids().map(programOf)).toEqual([process.execPath]);
});

test.runIf(hasProc)(
  "a delay puts off their creation, unless the process is large or the machine closes first",
  async () => {
    await machine.close();
    await expect.poll(childPids).toEqual([]);
    const usage = process.resourceUsage();
    const prepare = (mebibytes: number): PreparedSqlProcesses => {
      vi.spyOn(process, "resourceUsage").mockReturnValue({ ...usage, maxRSS: mebibytes * 1_024 });
      const prepared = new PreparedSqlProcesses(1, 500);
      onTestFinished(() => prepared.close());
      return prepared;
    };
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
    prepare(100);
    prepare(100).close();
    expect(childPids()).toHaveLength(0);
    prepare(2_000);
    expect(childPids()).toHaveLength(1);
    vi.advanceTimersByTime(500);
    expect(childPids()).toHaveLength(2);
  },
);
