import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { expect, test } from "vitest";
import BetterSqlite3 from "better-sqlite3";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import type { Maintenance, MaintenanceOutcome, MaintenanceTask } from "../../src/sqlite/maintenance/maintenance.ts";
import type { SqlProcessPool } from "../../src/sqlite/queries/sql-process-pool.ts";
import { LogScript } from "../../src/testing/index.ts";
import { assembleMachine, newDirectory } from "./sqlite-subject.ts";

/** Calls back before a checkpoint ends. */
class ObservedMaintenance implements Maintenance {
  readonly #inline = new InlineMaintenance();
  readonly #onCheckpoint: () => Promise<void>;

  constructor(onCheckpoint: () => Promise<void>) {
    this.#onCheckpoint = onCheckpoint;
  }

  async run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>> {
    const outcome = await this.#inline.run<Kind>(task);
    if (task.kind === "checkpoint" && task.mode === "PASSIVE") await this.#onCheckpoint();
    return outcome;
  }

  close(): Promise<void> {
    return this.#inline.close();
  }
}

const aTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("MQ6: entries are applied during a checkpoint, and stored after it at the start of the file", async () => {
  const directory = await newDirectory();
  const log = new LogScript();
  const steps: string[] = [];
  let flushed: Promise<unknown> | undefined;
  const machine: KeyValueStateMachine = await assembleMachine(directory, {
    checkpointAfterBytes: 1_000_000,
    writing: new ObservedMaintenance(async () => {
      await machine.apply([log.set("late", "1")]);
      steps.push("applied");
      flushed = machine.flush().then(() => steps.push("stored"));
      await aTurn();
      steps.push("checkpoint ended");
    }),
  });
  const value = new Uint8Array(1_000_000);
  await machine.apply([log.write({ kind: "set", key: "large", value })]);
  await machine.flush();
  while (flushed === undefined) await aTurn();
  await flushed;
  expect(steps).toEqual(["applied", "checkpoint ended", "stored"]);
  expect(machine.get("late")?.version).toBe(1);
  // The file has a few pages, and not those of the large value.
  const reader = new BetterSqlite3(join(directory, "state.sqlite"));
  const [state] = reader.pragma("wal_checkpoint(NOOP)") as { log: number }[];
  expect(state?.log).toBeLessThan(12);
  reader.close();
  await machine.close();
  await rm(directory, { recursive: true });
});

test("a failed checkpoint is known before the next call", async () => {
  const directory = await newDirectory();
  const log = new LogScript();
  const fault = { code: "disk_full", message: "SQLITE_FULL" } as const;
  const writing = { run: async () => ({ kind: "fault", fault }) as const, close: async () => {} };
  const machine = await assembleMachine(directory, { checkpointAfterBytes: 1, writing });
  await machine.apply([log.set("a", "1")]);
  expect(machine.fault).toBeUndefined();
  await machine.flush();
  while (machine.fault === undefined) await aTurn();
  expect(machine.fault).toEqual(fault);
  await machine.close();
  await rm(directory, { recursive: true });
});

test("MQ6: after unfinished checkpoints, queries wait until one has finished", async () => {
  const directory = await newDirectory();
  const log = new LogScript();
  const steps: string[] = [];
  const sqlProcesses = {
    hold: async () => {
      steps.push("hold");
      reader.exec("COMMIT");
    },
    resume: () => steps.push("resume"),
    close: async () => {},
  } as unknown as SqlProcessPool;
  const machine = await assembleMachine(directory, { checkpointAfterBytes: 1_000_000, sqlProcesses });
  const reader = new BetterSqlite3(join(directory, "state.sqlite"));
  reader.exec("BEGIN");
  reader.prepare("SELECT count(*) FROM entries").get();
  const value = new Uint8Array(1_000_000);
  for (let round = 0; round < 6; round += 1) {
    await machine.apply([log.write({ kind: "set", key: "large", value })]);
    await machine.flush();
    for (let turn = 0; turn < 100; turn += 1) await aTurn();
  }
  expect(steps).toEqual(["hold", "resume"]);
  const [state] = reader.pragma("wal_checkpoint(NOOP)") as { log: number }[];
  expect(state?.log).toBeLessThan(1_000);
  reader.close();
  await machine.close();
  await rm(directory, { recursive: true });
});

test.each([
  ["large values", { valueBytes: 12_000, freeBytes: 2 ** 40 }, 8],
  ["small values", { valueBytes: 3_000, freeBytes: 2 ** 40 }, 1],
  ["large values on a disk with little room", { valueBytes: 12_000, freeBytes: 2 ** 26 }, 1],
])("MQ6: under a load of %s (%j), the WAL stays below %i MB, and is emptied at the end", async (_, load, megabytes) => {
  const directory = await newDirectory();
  const log = new LogScript();
  const inline = new InlineMaintenance();
  let leftCount = 12;
  const applyMore = () => {
    const value = new Uint8Array(load.valueBytes).fill(leftCount);
    const pairs = Array.from({ length: 480_000 / value.length }, (_item, at) => ({ key: `key/${at}`, value }));
    leftCount -= 1;
    return machine.apply([log.write({ kind: "setMulti", pairs })]);
  };
  const run = async (task) => {
    if (task.memtable !== undefined && leftCount > 0) await applyMore();
    return inline.run(task);
  };
  const machine = await assembleMachine(directory, {
    checkpointAfterBytes: 1_000_000,
    freeDiskBytes: async () => load.freeBytes,
    writing: { run, close: () => inline.close() },
  });
  await applyMore();
  const lengths: number[] = [];
  for (let round = 0; round < 12; round += 1) {
    await machine.flush();
    lengths.push((await stat(join(directory, "state.sqlite-wal"))).size / 1_000_000);
  }
  expect(Math.max(...lengths)).toBeLessThan(megabytes);
  expect(Math.max(...lengths) > 4).toBe(megabytes === 8);
  expect(lengths.at(-1)).toBe(0);
  await machine.close();
  await rm(directory, { recursive: true });
});
