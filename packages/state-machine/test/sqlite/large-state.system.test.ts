import { rm } from "node:fs/promises";
import { expect, onTestFinished, test } from "vitest";
import { flushLimitsOf } from "../../src/sqlite/flushing/flush-limits.ts";
import { applied } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { scriptLog } from "./script-log.ts";
import { assembleMachine, newDirectory } from "./sqlite-subject.ts";

test("MQ8: in a large file, changes of existing keys are collected for longer, and new keys are not", async () => {
  const directory = await newDirectory();
  onTestFinished(() => rm(directory, { recursive: true }));
  const log = new LogScript();
  let endPeriod = () => {};
  const machine = await assembleMachine(directory, {
    log: scriptLog(log.entries),
    limits: flushLimitsOf({ cacheBytesMax: 2 ** 24, budgetBytes: 2 ** 30 }, 0),
    setTimer: (_, callback) => {
      endPeriod = callback;
      return () => {};
    },
  });
  onTestFinished(() => machine.close());
  const storedIndex = async () => {
    await new Promise(setImmediate);
    return (await machine.sync()).durable.index;
  };
  /** Writes about twice the usual bound on memory. */
  const writeKeys = async () => {
    for (let batch = 0; batch < 10; batch += 1) {
      const pairs = Array.from({ length: 1_000 }, (_, at) => ({ key: `${batch}/${at}`, value: new Uint8Array(700) }));
      await applied(machine, [log.write({ kind: "setMulti", pairs })]);
    }
  };
  const value = new Uint8Array(1_000_000);
  for (let at = 0; at < 110; at += 1) await applied(machine, [log.write({ kind: "set", key: `large/${at}`, value })]);

  const filled = (await machine.flush()).durable.index;
  await writeKeys();
  await expect.poll(storedIndex, { timeout: 30_000 }).toBeGreaterThan(filled);

  const added = (await machine.flush()).durable.index;
  await writeKeys();
  // Ten entries are few, but their keys make the node count as busy.
  endPeriod();
  expect(await storedIndex()).toBe(added);
  expect(await machine.sync()).toMatchObject({ isFlushPostponed: true });
  endPeriod();
  await expect.poll(storedIndex, { timeout: 30_000 }).toBe(added + 10);
});
