import { open, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { stateMachineLimits } from "../../src/limits.ts";
import { InlineMaintenance } from "../../src/sqlite/maintenance/inline-maintenance.ts";
import { LogScript } from "../../src/testing/index.ts";
import { assembleMachine, newDirectory } from "./sqlite-subject.ts";

const CHECKPOINT_AFTER_BYTES = 500_000;
const KEYS_PER_FLUSH = 100;

/** Each flush writes more than starts a checkpoint. Meanwhile the keys of the next one arrive. */
async function importingMachine(flushCount: number) {
  const directory = await newDirectory();
  const [log, inline] = [new LogScript(), new InlineMaintenance()];
  const steps: string[] = [];
  let left = flushCount;
  const addKeys = () => {
    left -= 1;
    const value = new Uint8Array(3_000);
    const pairs = Array.from({ length: KEYS_PER_FLUSH }, (_, index) => ({ key: `${left}/${index}`, value }));
    return machine.apply([log.write({ kind: "setMulti", pairs })]);
  };
  const run = async (task) => {
    if (task.isLast || task.kind === "checkpoint") steps.push(task.kind);
    if (task.isLast && left > 0) await addKeys();
    return inline.run(task);
  };
  const machine = await assembleMachine(directory, {
    checkpointAfterBytes: CHECKPOINT_AFTER_BYTES,
    flushBounds: { ...stateMachineLimits, mergeAfterKeyChanges: KEYS_PER_FLUSH },
    writing: { run, close: () => inline.close() },
  });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await machine.close();
    await rm(directory, { recursive: true });
  });
  await addKeys();
  return { machine, steps, writeAheadPath: join(directory, "state.sqlite-wal") };
}

test("the flushes of an import share a checkpoint, which follows the last one", async () => {
  const { machine, steps } = await importingMachine(3);
  for (let flush = 0; flush < 3; flush += 1) await machine.flush();
  await setImmediate();
  expect(steps).toEqual(["write", "write", "write", "checkpoint"]);
});

test("MQ6: the write-ahead file stays bounded during a long import", async () => {
  const { machine, writeAheadPath } = await importingMachine(30);
  for (let flush = 0; flush < 30; flush += 1) await machine.flush();
  expect(machine.get("0/0")).toBeDefined();
  expect((await stat(writeAheadPath)).size).toBeLessThan(10 * CHECKPOINT_AFTER_BYTES);
});

test("a flush is not reported as durable while an earlier sync of its file is failing", async () => {
  const { machine, writeAheadPath } = await importingMachine(2);
  const handle = await open(writeAheadPath);
  await handle.close();
  const failure = Promise.withResolvers();
  const sync = vi.spyOn(Object.getPrototypeOf(handle), "sync");
  // Linux reports a failed write once.
  sync.mockReturnValueOnce(failure.promise).mockResolvedValue(undefined);
  const flushed = machine.flush();
  await vi.waitFor(() => expect(sync).toHaveBeenCalled());
  failure.reject(Object.assign(new Error("EIO: i/o error, fsync"), { code: "EIO", errno: -5, syscall: "fsync" }));
  expect(await flushed).toMatchObject({ kind: "fault", fault: { message: expect.stringContaining("EIO") } });
  expect(machine.fault).toBeDefined();
});
