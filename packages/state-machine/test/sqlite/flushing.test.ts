import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import type { LogStore } from "@aspenjs/ports";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMemoryStateMachine } from "../../src/memory/index.ts";
import { stateMachineLimits } from "../../src/limits.ts";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceTask } from "../../src/sqlite/maintenance/maintenance.ts";
import { applied } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { crashLog } from "../crash/crash-log.ts";
import { scriptLog } from "./script-log.ts";
import { assembleMachine, newDirectory, openMachine } from "./sqlite-subject.ts";

/** More keys than a flush writes on the thread that applies. */
const MANY_KEYS = Array.from({ length: 600 }, (_, position) => `key/${position}`);
const MARKER = "a value that is easy to find in a file";

type Outcome = MaintenanceOutcome<MaintenanceTask["kind"]>;

/** Decides what becomes of each batch that a flush writes. */
class ControlledWriting implements Maintenance {
  readonly #inline = new InlineMaintenance();
  onWrite: (write: () => Promise<Outcome>) => Promise<Outcome> = (write) => write();

  run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>> {
    const write = (): Promise<MaintenanceOutcome<Kind>> => this.#inline.run<Kind>(task);
    return task.kind === "write" ? (this.onWrite(write) as Promise<MaintenanceOutcome<Kind>>) : write();
  }

  close(): Promise<void> {
    return this.#inline.close();
  }
}

let directory: string;
let writing: ControlledWriting;
let log: LogScript;

beforeEach(async () => {
  directory = await newDirectory();
  writing = new ControlledWriting();
  log = new LogScript();
});

afterEach(() => rm(directory, { recursive: true }));

async function expectReplay(machine: KeyValueStateMachine): Promise<void> {
  const replay = createMemoryStateMachine();
  await applied(replay, log.entries.slice(0, machine.appliedState.lastApplied.index));
  expect(await machine.checksum()).toBe(await replay.checksum());
}

test("entries that are applied during flushes on another thread are read, counted and stored", async () => {
  const machine = await openMachine({
    directory,
    flushBounds: { flushAfterEntries: 150 },
    checkpointAfterBytes: 500_000,
  });
  const memory = createMemoryStateMachine();
  const everything = {
    range: { kind: "prefix", prefix: "" },
    reverse: false,
    keysOnly: false,
    after: undefined,
  } as const;
  const entries = crashLog().slice(0, 3_000);
  for (let from = 0; from < entries.length; from += 50) {
    const batch = entries.slice(from, from + 50);
    expect(await applied(machine, batch)).toEqual(await applied(memory, batch));
    for (const limit of [0, 1_000]) {
      const query = { ...everything, limit };
      expect(machine.scan(query)).toEqual(memory.scan(query));
    }
  }
  expect(await machine.checksum()).toBe(await memory.checksum());
  await machine.close();
});

test("MQ2, MQ3: a fault in the middle of a flush stops the machine, and the file has the last whole flush", async () => {
  const machine = await assembleMachine(directory, { writing });
  await applied(machine, [log.set("first", "1")]);
  await machine.flush();
  await applied(machine, log.sets(MANY_KEYS));
  // Its history needs a batch of its own.
  await applied(
    machine,
    [0, 1, 2].map(() => log.write({ kind: "set", key: "large", value: new Uint8Array(900_000) })),
  );
  let count = 0;
  const fault = { code: "disk_full", message: "SQLITE_FULL" } as const;
  writing.onWrite = async (write) => {
    count += 1;
    return count === 2 ? { kind: "fault", fault } : write();
  };
  expect(await machine.flush()).toEqual({ kind: "fault", fault });
  expect(await machine.apply([log.set("late", "1")])).toEqual({ kind: "fault", fault });
  expect(machine.fault).toEqual(fault);
  await machine.close();
  const next = await openMachine({ directory, maintenance: "inline" });
  expect(next.appliedState.lastApplied.index).toBe(1);
  await applied(next, log.after(1));
  await expectReplay(next);
  await next.close();
});

test("MQ6: however often a flush is asked for while one runs, a checkpoint waits for none of them", async () => {
  const tasks: string[] = [];
  const machine = await assembleMachine(directory, {
    writing: {
      run: async (task) => {
        if (task.kind === "write" && task.memtable === undefined) return writing.run(task);
        tasks.push(task.kind);
        if (tasks.length < 4) {
          await applied(machine, log.sets(MANY_KEYS));
          for (let call = 0; call < 3; call += 1) void machine.flush();
        }
        return writing.run(task);
      },
      close: () => writing.close(),
    },
    checkpointAfterBytes: 1,
  });
  await applied(machine, log.sets(MANY_KEYS));
  await machine.flush();
  await machine.close();
  expect(tasks.slice(0, 3)).toEqual(["write", "checkpoint", "checkpoint"]);
});

/** A state with the key `marked`, whose value is damaged. */
async function damageValue(): Promise<void> {
  const before = await openMachine({ directory, maintenance: "inline" });
  await applied(before, [log.set("marked", MARKER)]);
  await before.close();
  const path = join(directory, "state.sqlite");
  const bytes = await readFile(path);
  const position = bytes.indexOf(MARKER);
  bytes.writeUInt8(bytes.readUInt8(position) ^ 0x01, position);
  await writeFile(path, bytes);
}

test.each([
  ["in memory", false],
  ["in the log", true],
])(
  "MQ7: an entry that needs a damaged value during a flush leaves the state after the last batch, %s",
  async (_name, isLogged) => {
    await damageValue();
    const machine: KeyValueStateMachine = await assembleMachine(directory, {
      writing,
      log: isLogged ? scriptLog(log.entries) : undefined,
    });
    await applied(machine, [...log.sets(MANY_KEYS), log.set("key/7", "twice")]);
    writing.onWrite = async (write) => {
      writing.onWrite = (next) => next();
      await applied(machine, [log.set("during", "1")]);
      const revision = machine.revision;
      const outcome = await machine.apply([log.set("during", "2"), log.set("marked", "2")]);
      expect(outcome).toMatchObject({ kind: "damaged", fault: { code: "corrupt" } });
      expect([machine.revision, machine.get("during")?.version]).toEqual([revision, 1]);
      return write();
    };
    expect(await machine.flush()).toMatchObject({ kind: "flushed" });
    expect(await machine.flush()).toMatchObject({ kind: "flushed", durable: { index: MANY_KEYS.length + 3 } });
    const versions = ["during", "key/7", "key/8"].map((key) => machine.get(key)?.version);
    expect(versions).toEqual([1, 2, 1]);
    await machine.close();
  },
);

test("MQ3: when the log fails while the state before a damaged batch is restored, the machine stops with its fault", async () => {
  await damageValue();
  const fault = { code: "io_failed", message: "EIO" } as const;
  const machine: KeyValueStateMachine = await assembleMachine(directory, {
    log: { read: () => ({ kind: "fault", fault }) },
  });
  await applied(machine, [log.set("a", "1")]);
  expect(await machine.apply([log.set("marked", "2")])).toEqual({ kind: "fault", fault });
  expect(machine.fault).toEqual(fault);
  await machine.close();
});

test("MQ2: a sync names what the file has, and neither what is in memory nor what a flush still writes", async () => {
  const machine = await assembleMachine(directory, { writing });
  const durableIndex = async (): Promise<number | undefined> => {
    const outcome = await machine.sync();
    return outcome.kind === "flushed" ? outcome.durable.index : undefined;
  };
  await applied(machine, log.sets(MANY_KEYS));
  expect(await durableIndex()).toBe(0);
  writing.onWrite = async (write) => {
    writing.onWrite = (next) => next();
    await applied(machine, [log.set("late", "1")]);
    expect(await durableIndex()).toBe(0);
    return write();
  };
  await machine.flush();
  expect(await durableIndex()).toBe(MANY_KEYS.length);
  await machine.close();
});

test("MQ7: a flush that needs a damaged page stops the application of entries, and everything can be read", async () => {
  const machine = await assembleMachine(directory, { writing });
  await applied(machine, [log.set("first", "1")]);
  await machine.flush();
  await applied(machine, log.sets(MANY_KEYS));
  const fault = { code: "corrupt", message: "SQLITE_CORRUPT" } as const;
  writing.onWrite = async () => ({ kind: "done", result: { kind: "damaged", fault } });
  expect(await machine.flush()).toEqual({ kind: "flushed", durable: { term: 1, index: 1 } });
  expect(await machine.apply([log.set("late", "1")])).toEqual({ kind: "damaged", fault });
  expect([machine.get("first")?.version, machine.get("key/7")?.version]).toEqual([1, 1]);
  expect(machine.damage).toEqual(fault);
  await machine.close();
});

/** The next entry is applied only when the flush may continue. Then everything is stored. */
async function expectToWait(machine: KeyValueStateMachine, gate: PromiseWithResolvers<void>): Promise<void> {
  let isApplied = false;
  const late = applied(machine, [log.set("late", "1")]).then(() => (isApplied = true));
  await new Promise((resolve) => setImmediate(resolve));
  expect(isApplied).toBe(false);
  gate.resolve();
  await late;
  await expectReplay(machine);
  await machine.close();
}

test("MQ8: while a flush is held up, little more is applied than starts the next one", async () => {
  const limits = { ...stateMachineLimits, flushAfterEntries: 100 };
  const machine = await assembleMachine(directory, { writing, limits });
  const gate = Promise.withResolvers<void>();
  writing.onWrite = async (write) => {
    await gate.promise;
    return write();
  };
  await applied(machine, log.sets(MANY_KEYS.slice(0, 100)));
  await applied(machine, log.sets(MANY_KEYS.slice(100, 249)));
  await applied(machine, [log.set("in time", "1")]);
  await expectToWait(machine, gate);
});

test("MQ8: without a log, entries that change nothing count too, and those of the flush under way do not", async () => {
  const limits = { ...stateMachineLimits, flushAfterBytes: 100_000 };
  const machine = await assembleMachine(directory, { writing, limits });
  const gate = Promise.withResolvers<void>();
  let writes = 0;
  writing.onWrite = async (write) => {
    writes += 1;
    await gate.promise;
    return write();
  };
  await applied(machine, log.sets(MANY_KEYS));
  await applied(machine, [log.set("during", "1")]);
  expect(await Promise.race([applied(machine, [log.set("during", "2")]), gate.promise])).toHaveLength(1);
  expect(writes).toBe(1);
  const deletions = Array.from({ length: 600 }, () => log.write({ kind: "delete", key: "no such key" }));
  await applied(machine, deletions);
  await expectToWait(machine, gate);
});

test("a timer flushes what no later entry does", async () => {
  const timers: (() => void)[] = [];
  const setTimer = (delayMs: number, callback: () => void) => {
    if (delayMs === stateMachineLimits.flushAfterMs) timers.push(callback);
    return () => {};
  };
  const machine = await assembleMachine(directory, { setTimer });
  await applied(machine, [log.set("a", "1")]);
  await applied(machine, [log.set("b", "1")]);
  expect(timers.length).toBe(1);
  timers[0]?.();
  await machine.flush();
  await applied(machine, [log.set("c", "1")]);
  expect(timers.length).toBe(2);
  await machine.close();
});

test("MQ1: a flush stores the history as it was, while later revisions take the memory of dropped ones", async () => {
  const machine = await assembleMachine(directory, { writing, log: scriptLog(log.entries) });
  /** Each is in the history with the value before it, and with it fills a segment. */
  const setMany = async (count: number): Promise<void> => {
    for (let position = 0; position < count; position += 1) {
      const value = new Uint8Array(120_000).fill(log.nextIndex);
      await applied(machine, [log.command({ kind: "set", key: `key/${position % 5}`, value })]);
    }
  };
  const fullHistoryCount = Math.ceil(stateMachineLimits.historyBytesMax / 240_000) + 1;
  await setMany(2 * fullHistoryCount);
  writing.onWrite = async (write) => {
    writing.onWrite = (next) => next();
    await setMany(fullHistoryCount);
    return write();
  };
  await machine.flush();
  const stored = await assembleMachine(directory);
  expect(stored.revision).toBe(2 * fullHistoryCount);
  await expectReplay(stored);
  await stored.close();
  await expectReplay(machine);
  await machine.close();
});

test("a checksum describes the state at its call, while a flush runs and more is applied", async () => {
  const machine = await assembleMachine(directory, { writing });
  const memory = createMemoryStateMachine();
  const gate = Promise.withResolvers<void>();
  writing.onWrite = (write) => gate.promise.then(write);
  const [checksums, expected]: [Promise<string>[], string[]] = [[], []];
  for (let round = 0; round < 4; round += 1) {
    const entries = log.sets(MANY_KEYS.slice(round * 100));
    for (const each of [machine, memory]) await applied(each, entries);
    void machine.flush();
    checksums.push(machine.checksum());
    expected.push(await memory.checksum());
  }
  await applied(machine, [log.set("late", "1")]);
  gate.resolve();
  expect(await Promise.all(checksums)).toEqual(expected);
  await expectReplay(machine);
  await machine.close();
});

test("a flush starts when the replay would take too long, but not before a start has replayed its log", async () => {
  for (const key of MANY_KEYS.slice(0, 10)) log.set(key, "");
  const state = { last: { term: 1, index: 10 } } as LogStore["state"];
  const flushBounds = { flushAfterReplayMs: 0.01, flushAfterMs: 3_600_000 };
  const machine = await openMachine({ directory, flushBounds, log: { ...scriptLog(log.entries), state } });
  for (const entry of log.entries.slice(0, 9)) await applied(machine, [entry]);
  expect(await machine.sync?.()).toMatchObject({ durable: { index: 0 } });
  await applied(machine, log.entries.slice(9));
  await expect.poll(() => machine.sync?.()).toMatchObject({ durable: { index: 10 } });
  await machine.close();
});
