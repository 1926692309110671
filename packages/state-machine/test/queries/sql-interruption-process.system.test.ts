import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { KeyValueStateMachine, SqlReadResult } from "@aspenjs/kv";
import type { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LogScript } from "../../src/testing/index.ts";
import { SqlProcessPool } from "../../src/sqlite/queries/sql-process-pool.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { assembleMachine, newDirectory, openMachine } from "../sqlite/sqlite-subject.ts";
import { ENDLESS } from "./endless-queries.ts";

const ORPHAN = fileURLToPath(new URL("../programs/sql-orphan-child.ts", import.meta.url));

let directory: string;

beforeEach(async () => {
  directory = await newDirectory();
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

async function query(machine: KeyValueStateMachine, sql: string, deadlineMs = 20_000): Promise<SqlReadResult> {
  if (machine.sql === undefined) throw new Error("this machine has SQL");
  const { index } = machine.appliedState.lastApplied;
  return machine.sql.read({ sql, parameters: [], keyPrefixes: [], appliedIndexMin: index, deadlineMs });
}

/** With the maintenance on the calling thread, whose start would take longer than the test. */
async function openWithQueries(name: string): Promise<KeyValueStateMachine> {
  const path = join(directory, name);
  return assembleMachine(path, { sqlProcesses: new SqlProcessPool(join(path, "state.sqlite"), 2) });
}

test("MP2: the installation of a snapshot interrupts queries, and the next query reads the new state", async () => {
  const from = await openMachine({ directory: join(directory, "from"), maintenance: "inline" });
  const to = await openWithQueries("to");
  const log = new LogScript();
  await applied(from, [log.set("a", "1"), log.set("a", "2"), log.set("b", "3")]);
  await takenSnapshot(from);
  await applied(to, log.entries.slice(0, 1));
  expect((await query(to, "SELECT value_text FROM kv")).rows).toEqual([["1"]]);
  const interrupted = query(to, ENDLESS).catch((error: unknown) => error);
  await installFrom(from, to);
  expect(await interrupted).toMatchObject({ code: "unavailable", retryable: true });
  const result = await query(to, "SELECT value_text FROM kv ORDER BY key");
  expect(result).toMatchObject({ rows: [["2"], ["3"]], appliedIndex: 3, revision: 3 });
  await from.close();
  await to.close();
});

test("a query sees all entries that were applied before it, and its rows and position belong to one commit", async () => {
  const machine = await openWithQueries("state");
  const log = new LogScript();
  for (let round = 1; round <= 10; round += 1) {
    await machine.apply([log.set(`k${round}`, "x".repeat(10_000)), log.set("last", String(round))]);
    const asked = query(
      machine,
      "SELECT count(*), (SELECT value_text FROM kv WHERE key = 'last'), (SELECT value_text FROM kv WHERE key = 'noise') " +
        "FROM kv WHERE key LIKE 'k%'",
    );
    // Applied while the query runs.
    await machine.apply([log.set("noise", String(round))]);
    const { rows, revision, appliedIndex } = await asked;
    const isNoiseSeen = revision === 3 * round;
    const noise = isNoiseSeen ? round : round - 1;
    expect(rows).toEqual([[round, String(round), noise === 0 ? null : String(noise)]]);
    expect(revision).toBe(isNoiseSeen ? 3 * round : 3 * round - 1);
    expect(appliedIndex).toBe(revision);
  }
  await machine.close();
  await expect(query(machine, "SELECT 1")).rejects.toMatchObject({ code: "shutting_down" });
});

test("a process that is starting survives the deadline of its query, and answers a later one", async () => {
  const machine = await openWithQueries("state");
  // Shorter than the start of a process.
  const deadlineMs = 50;
  const first = query(machine, "SELECT 1", deadlineMs);
  await expect(first).rejects.toMatchObject({ code: "timeout" });
  const answered = async (): Promise<unknown> =>
    query(machine, "SELECT 1", deadlineMs).then(
      ({ rows }) => rows,
      ({ code }: AspenError) => code,
    );
  await expect.poll(answered, { timeout: 60_000 }).toEqual([[1]]);
  await machine.close();
});

/** A process that has ended stays a zombie until the init process has asked for its exit code. */
function isRunning(pid: string): boolean {
  const path = `/proc/${pid}/stat`;
  return existsSync(path) && !/\) [ZX] /.test(readFileSync(path, "utf8"));
}

test.runIf(existsSync("/proc/self/task"))("query processes end with the process that created them", async () => {
  const owner = spawn(process.execPath, ["--conditions=@aspenjs/source", ORPHAN, directory]);
  const pids = await new Promise<string>((resolve) => {
    owner.stdout.once("data", (line: Buffer) => resolve(line.toString().trim()));
  });
  expect(pids).toMatch(/^\d+ \d+$/);
  const running = (): string[] => pids.split(" ").filter(isRunning);
  expect(running()).toHaveLength(2);
  owner.kill("SIGKILL");
  await expect.poll(running, { timeout: 20_000 }).toEqual([]);
});

test("a machine with inline maintenance answers no queries", async () => {
  const machine = await openMachine({ directory, maintenance: "inline" });
  expect(machine.sql).toBeUndefined();
  await machine.close();
});
