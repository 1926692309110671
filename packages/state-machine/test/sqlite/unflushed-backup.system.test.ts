/** MQ10: a backup reads the memtables, and does not wait for their flush. */
import { spawnSync } from "node:child_process";
import { rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogEntry, SnapshotReader } from "@aspenjs/ports";
import { decodeBackupEntries, decodeBackupLeases } from "@aspenjs/protocol/internal";
import BetterSqlite3 from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import type { Maintenance, MaintenanceTask } from "../../src/sqlite/maintenance/maintenance.ts";
import { applied, takenSnapshot } from "../../src/testing/applying.ts";
import { grantOf, timedSet } from "../../src/testing/commands.ts";
import { LogScript } from "../../src/testing/index.ts";
import { crashLog } from "../crash/crash-log.ts";
import { assembleMachine, newDirectory, openMachine } from "./sqlite-subject.ts";

let directory: string;
beforeEach(async () => void (directory = await newDirectory()));
afterEach(() => rm(directory, { recursive: true }));

/** A thread whose tasks of one kind wait for `resume`. */
function holding(kind: MaintenanceTask["kind"]) {
  const [inline, reached, resumed] = [new InlineMaintenance(), Promise.withResolvers(), Promise.withResolvers()];
  const thread: Maintenance = {
    async run(task) {
      if (task.kind === kind) {
        reached.resolve(undefined);
        await resumed.promise;
      }
      return inline.run(task);
    },
    close: () => inline.close(),
  };
  return { thread, reached: reached.promise, resume: () => resumed.resolve(undefined) };
}

async function textOf(reader: SnapshotReader): Promise<string> {
  const { lastApplied, revision, logTimeMs, entryCount, keyCount, entryBytes } = reader.contents;
  const leaseCount = reader.contents.leaseCount;
  const rows: unknown[] = [lastApplied, revision, logTimeMs, entryCount, keyCount, entryBytes, leaseCount];
  for (let page = await reader.entriesAfter(""); page !== undefined; page = await reader.entriesAfter(page.lastKey)) {
    for (const { value, ...rest } of decodeBackupEntries(page.part)) {
      rows.push(rest, Buffer.from(value).toString("base64"));
    }
  }
  rows.push(reader.contents.hasDeadlines, ...reader.contents.leaseParts.map(decodeBackupLeases));
  await reader.close();
  return JSON.stringify(rows);
}

async function expectBackupOf(entries: readonly LogEntry[], reader: SnapshotReader | undefined): Promise<void> {
  const memory: KeyValueStateMachine = createMemoryStateMachine();
  await applied(memory, entries);
  await takenSnapshot(memory);
  const expected = (await (await memory.openSnapshot())?.openReader?.()) ?? expect.unreachable();
  // A difference of long texts takes minutes to show.
  expect((await textOf(reader ?? expect.unreachable())) === (await textOf(expected))).toBe(true);
}

test("a backup has the changes of all memtables while their flushes are held up", async () => {
  const entries = crashLog().slice(0, 2_400);
  const stored = await openMachine({ directory, maintenance: "inline" });
  await applied(stored, entries.slice(0, 800));
  await stored.close();
  const writing = holding("write");
  const machine = await assembleMachine(directory, { writing: writing.thread });
  for (const end of [1_600, 2_400]) {
    await applied(machine, entries.slice(end - 800, end));
    await expectBackupOf(entries.slice(0, end), await machine.openReader());
  }
  await writing.reached;
  writing.resume();
  await machine.close();
});

test("keys in memory and in the file are merged in the order of UTF-8, and leases by id", async () => {
  const [log, machine] = [new LogScript(), await openMachine({ directory })];
  log.command({ kind: "raiseWriteLevel", level: 2 });
  await applied(machine, [...log.entries, ...log.sets(["k\uffee", "k🌲b", "z"])]);
  await machine.flush();
  log.sets(["k🌲a", "k\uffef", "k🌲b", "zz"]);
  for (let item = 0; item < 5_000; item += 1) {
    log.write(item % 9 === 0 ? grantOf(log.nextIndex) : timedSet(`t/${item}`));
  }
  await applied(machine, log.entries.slice(machine.appliedState.lastApplied.index));
  await expectBackupOf(log.entries, await machine.openReader?.());
  await machine.close();
});

test("later changes do not reach the file before the backup has pinned it", async () => {
  const [log, pin] = [new LogScript(), holding("pin")];
  const machine = await assembleMachine(directory, { newMaintenance: () => pin.thread });
  const before = log.sets(["a", "b"]);
  await applied(machine, before);
  const reader = machine.openReader();
  await pin.reached;
  await applied(machine, log.sets(["c"]));
  const flushed = machine.flush();
  // A small flush needs no more than this turn of the event loop.
  await new Promise(setImmediate);
  pin.resume();
  await expectBackupOf(before, await reader);
  await flushed;
  await machine.close();
});

test("the memory of a flushed memtable is not used again while a backup reads it", async () => {
  const [log, exporting, writing] = [new LogScript(), holding("export"), holding("write")];
  const machine = await assembleMachine(directory, { newMaintenance: () => exporting.thread, writing: writing.thread });
  const before = [log.set("a", "a".repeat(300_000))];
  await applied(machine, before);
  const reader = machine.openReader();
  await exporting.reached;
  // Memory is kept for later only if the active memtable has rows when the flush ends.
  await applied(machine, [log.set("b", "b")]);
  writing.resume();
  await expect.poll(() => machine.sync(), { timeout: 20_000 }).toMatchObject({ durable: { index: 1 } });
  await applied(machine, [log.set("c", "c".repeat(300_000))]);
  exporting.resume();
  await expectBackupOf(before, await reader);
  await machine.close();
});

test("MM3: a damaged entry that a memtable replaces does not fail a backup", async () => {
  const [log, machine] = [new LogScript(), await assembleMachine(directory)];
  await applied(machine, log.sets(["a", "b"]));
  await machine.flush();
  await applied(machine, [log.set("b", "new")]);
  new BetterSqlite3(join(directory, "state.sqlite")).exec("UPDATE entries SET value = x'00' WHERE key = 'b'").close();
  await expectBackupOf(log.entries, await machine.openReader());
  await machine.close();
});

test("closing the machine ends a backup, and the changes are still flushed", async () => {
  const [log, exporting] = [new LogScript(), holding("export")];
  const machine = await assembleMachine(directory, { newMaintenance: () => exporting.thread });
  await applied(machine, log.sets(["a", "b"]));
  const reader = machine.openReader();
  await exporting.reached;
  const closed = machine.close();
  await new Promise(setImmediate);
  exporting.resume();
  await Promise.all([expect(reader).rejects.toMatchObject({ code: "unavailable" }), closed]);
  const reopened = await assembleMachine(directory);
  await expectBackupOf(log.entries, await reopened.openReader());
  await reopened.close();
});

test("a third backup during one flush waits for it, so that memtables do not add up", async () => {
  const [log, writing] = [new LogScript(), holding("write")];
  const machine = await assembleMachine(directory, { writing: writing.thread });
  for (const key of ["a", "b"]) {
    await applied(machine, [log.set(key, key.repeat(300_000))]);
    await expectBackupOf(log.entries, await machine.openReader());
  }
  await applied(machine, [log.set("c", "c")]);
  const reader = machine.openReader();
  expect(await Promise.race([reader, sleep(300, "waits")])).toBe("waits");
  writing.resume();
  await expectBackupOf(log.entries, await reader);
  await machine.close();
});

test("the WAL is emptied after a backup that has held up a checkpoint", async () => {
  const [log, exporting, writing] = [new LogScript(), holding("export"), holding("write")];
  const parts = { newMaintenance: () => exporting.thread, writing: writing.thread, checkpointAfterBytes: 1 };
  const machine = await assembleMachine(directory, parts);
  const walBytes = async () => (await stat(join(directory, "state.sqlite-wal"))).size;
  await applied(machine, [log.set("a", "a".repeat(300_000))]);
  const reader = machine.openReader();
  await exporting.reached;
  writing.resume();
  await machine.flush();
  expect(await walBytes()).toBeGreaterThan(300_000);
  exporting.resume();
  await expectBackupOf(log.entries, await reader);
  await expect.poll(walBytes, { timeout: 20_000 }).toBe(0);
  await machine.close();
});

test("without room for both the export and the pages of the flush, a backup flushes first", async (context) => {
  if (spawnSync("mount", ["-t", "tmpfs", "-o", "size=128m", "none", directory]).status !== 0) {
    return context.skip("no small file system can be mounted here");
  }
  try {
    const [log, outcomes] = [new LogScript(), [] as string[]];
    const newMaintenance = (): Maintenance => {
      const inline = new InlineMaintenance();
      return {
        async run(task) {
          const outcome = await inline.run(task);
          if (task.kind === "export") outcomes.push(outcome.kind === "fault" ? outcome.fault.code : outcome.kind);
          return outcome;
        },
        close: () => inline.close(),
      };
    };
    const machine = await assembleMachine(directory, { newMaintenance });
    const keys = Array.from({ length: 4_000 }, (_, item) => `k/${item}`);
    await applied(
      machine,
      keys.map((key) => log.set(key, "v".repeat(3_000))),
    );
    await machine.reclaimSpace();
    // There is room for the export, the reserve of 16 MiB, and 8 MiB more.
    const { blocks, bfree, bsize } = await statfs(directory);
    const diskBytes = (blocks - bfree) * bsize + (machine.space?.usedBytes ?? 0) + 24 * 2 ** 20;
    expect(spawnSync("mount", ["-o", `remount,size=${diskBytes}`, directory]).status).toBe(0);
    // These few bytes change every page of the entries.
    await applied(machine, log.sets(keys.filter((_, item) => item % 4 === 0)));
    await expectBackupOf(log.entries, await machine.openReader());
    expect(outcomes).toEqual(["disk_full", "done"]);
    await machine.close();
  } finally {
    spawnSync("umount", ["-l", directory]);
  }
});
