import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { stateMachineLimits } from "../../src/limits.ts";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { loadOutline } from "../../src/sqlite/database/state-tables.ts";
import { storedRowReader } from "../../src/sqlite/database/change-table.ts";
import { applied, installFrom, takenSnapshot } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { newDirectory, openMachine } from "./sqlite-subject.ts";

const CORRUPT = expect.objectContaining({ code: "corrupt" });
const MARKER = "a value that is easy to find in a file";
const MINUTE_MS = 60_000;

let [root, directory] = ["", ""];
let log: LogScript;
let truth: KeyValueStateMachine;

beforeEach(async () => {
  root = await newDirectory();
  directory = join(root, "state");
  log = new LogScript();
  truth = createMemoryStateMachine();
});
afterEach(() => rmSync(root, { recursive: true }));

/** With their previous values, 300 of them take more than twice the recent part of the history. */
function puts(count: number): LogEntry[] {
  return Array.from({ length: count }, () => {
    const value = new Uint8Array(4_000).fill(log.nextIndex);
    return log.write({ kind: "set", key: `k/${log.nextIndex % 7}`, value });
  });
}

async function applyToBoth(machine: KeyValueStateMachine, entries: readonly LogEntry[]): Promise<void> {
  for (const each of [machine, truth]) await applied(each, entries);
}

/** `toEqual` would take seconds for these megabytes. */
function pagesOf(machine: KeyValueStateMachine): string[] {
  const pages: string[] = [];
  for (let next = machine.firstRevision; next <= machine.revision;) {
    const page = machine.changesFrom(next, 100_000);
    if (page.kind !== "changes") return expect.unreachable("the first revision is kept");
    next += page.revisions.length;
    pages.push(
      JSON.stringify(page, (_name, cell) => (cell instanceof Uint8Array ? `${cell.length} ${cell[0]}` : cell)),
    );
  }
  return pages;
}

/** Changes the file behind the back of an open machine, which has all of its state in that file. */
function damageFile(replacedCount: number): void {
  const path = join(directory, "state.sqlite");
  const bytes = readFileSync(path);
  let count = 0;
  for (let at = bytes.indexOf(MARKER); at >= 0; at = bytes.indexOf(MARKER, at + 1), count += 1) bytes[at] ^= 1;
  expect(count).toBeGreaterThanOrEqual(replacedCount);
  writeFileSync(path, bytes, { flag: "r+" });
}

test("MH6: flushes that add and delete rows change no page", async () => {
  let machine = await openMachine({ directory, maintenance: "inline" });
  for (let round = 0; round < 6; round += 1) {
    log.logTimeMs += 25 * MINUTE_MS;
    await applyToBoth(machine, puts(300));
    const flushed = machine.flush();
    await applyToBoth(machine, puts(5));
    expect(pagesOf(machine)).toEqual(pagesOf(truth));
    await flushed;
    expect(pagesOf(machine)).toEqual(pagesOf(truth));
    if (round !== 3) continue;
    await machine.close();
    machine = await openMachine({ directory, maintenance: "inline" });
  }
  expect([machine.firstRevision, await machine.checksum()]).toEqual([3 * 305 + 1, await truth.checksum()]);
  await machine.close();
});

test("MH6: after a snapshot, pages reach from its rows through later chunks into the memory", async () => {
  const donor = await openMachine({ directory: join(root, "donor"), maintenance: "inline" });
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applyToBoth(donor, puts(100));
  await takenSnapshot(donor);
  await installFrom(donor, machine);
  await applyToBoth(machine, puts(300));
  await machine.flush();
  await applyToBoth(machine, puts(10));
  expect(pagesOf(machine)).toEqual(pagesOf(truth));
  await Promise.all([donor.close(), machine.close()]);
});

test("a watch from the oldest kept revision gets its deletion, which a chunk shares with dropped revisions", async () => {
  let machine = await openMachine({ directory, maintenance: "inline" });
  await applyToBoth(machine, log.sets(["a", "b"]));
  log.logTimeMs += 30 * MINUTE_MS;
  await applyToBoth(machine, [log.write({ kind: "delete", key: "a" })]);
  await machine.flush();
  log.logTimeMs += 40 * MINUTE_MS;
  await applyToBoth(machine, log.sets(["a"]));
  await machine.close();
  machine = await openMachine({ directory, maintenance: "inline" });
  expect(machine.changesFrom(2, 0)).toEqual({ kind: "compacted", firstRevision: 3 });
  expect(machine.changesFrom(3, 0)).toMatchObject({ revisions: [{ changes: [{ kind: "delete", key: "a" }] }] });
  await machine.close();
});

test("reading the stored revisions one by one reads each chunk once", async () => {
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applied(machine, puts(300));
  await machine.close();
  const statements: string[] = [];
  const file = new BetterSqlite3(join(directory, "state.sqlite"), { verbose: (sql) => statements.push(String(sql)) });
  const chunkCount = file.prepare("SELECT count(*) FROM change_chunks").pluck().get();
  const [{ changes }, read] = [loadOutline(file), storedRowReader(file)];
  statements.length = 0;
  for (const outline of changes) read(outline);
  expect([changes.length, statements.filter((sql) => sql.includes("change_chunks")).length]).toEqual([300, chunkCount]);
  file.exec("DELETE FROM change_chunks WHERE last_revision = (SELECT min(last_revision) FROM change_chunks)");
  expect(() => read(changes[0])).toThrow("revision 1 are missing");
  file.close();
});

test("MQ7, MQ9: a bit that flips in a stored revision fails only the pages that need it", async () => {
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applyToBoth(machine, [log.set("marked", MARKER), log.set("marked", "other"), ...puts(300)]);
  await machine.reclaimSpace?.();
  damageFile(2);
  expect(() => machine.changesFrom(1, 0)).toThrow(CORRUPT);
  expect([machine.damage, machine.fault]).toEqual([CORRUPT, undefined]);
  expect(machine.changesFrom(100, 0)).toEqual(truth.changesFrom(100, 0));
  // Dropping the revision does not read it, and the flush removes the damage.
  log.logTimeMs += stateMachineLimits.historyAgeMsMax + 1;
  await applyToBoth(machine, puts(1));
  expect(await machine.checksum()).toBe(await truth.checksum());
  await machine.close();
});

test("MQ7: after a batch that failed, the history has its stored and its unflushed revisions", async () => {
  const machine = await openMachine({ directory, maintenance: "inline" });
  await applyToBoth(machine, [log.set("marked", MARKER)]);
  log.logTimeMs += stateMachineLimits.historyAgeMsMax + 1;
  await applyToBoth(machine, puts(300));
  await machine.close();
  damageFile(1);
  const damaged = await openMachine({ directory, maintenance: "inline" });
  await applyToBoth(damaged, puts(300));
  expect(await damaged.apply([...puts(2), log.set("marked", "other")])).toMatchObject({ kind: "damaged" });
  expect(pagesOf(damaged)).toEqual(pagesOf(truth));
  await damaged.flush();
  expect(pagesOf(damaged)).toEqual(pagesOf(truth));
  await damaged.close();
});
