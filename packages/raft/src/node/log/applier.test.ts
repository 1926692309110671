import {
  LOG_ID_ZERO,
  type ApplyOutcome,
  type LogEntry,
  type LogId,
  type StateMachine,
  type StorageFault,
} from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { expect, test } from "vitest";
import { LatencyRecorder } from "../metrics/latency-recorder.ts";
import { Applier } from "./applier.ts";

/** An applier over `entryCount` committed entries. Each call of its state machine ends when the test says so. */
async function createApplier(entryCount: number) {
  const opened = await createMemoryLogStore({ storeId: "a" });
  assert(opened.kind === "opened", "a memory log store opens");
  const payload = { kind: "blank" } as const;
  const entries = Array.from({ length: entryCount }, (_, position): LogEntry => ({
    term: 1,
    index: position + 1,
    payload,
  }));
  await opened.store.append({ entries });

  const log: string[] = [];
  const faults: StorageFault[] = [];
  let lastApplied: LogId = LOG_ID_ZERO;
  let finishCall: (fault?: StorageFault, kind?: "fault" | "damaged") => void = () => {};
  const apply = (batch: readonly LogEntry[]): Promise<ApplyOutcome<string>> => {
    log.push(`applies ${batch[0]?.index} to ${batch.at(-1)?.index}`);
    return new Promise((resolve) => {
      finishCall = (fault, kind = "fault") => {
        if (fault !== undefined) return resolve({ kind, fault });
        lastApplied = batch.at(-1) ?? lastApplied;
        resolve({ kind: "applied", results: batch.map(({ index }) => `result ${index}`) });
      };
    });
  };
  const stateMachine = {
    apply,
    get appliedState() {
      return { lastApplied };
    },
  };
  const clock = createVirtualClock();
  const applier = new Applier<string>({
    logStore: opened.store,
    stateMachine: stateMachine as unknown as StateMachine<string>,
    clock,
    latency: new LatencyRecorder(8),
    onResults: () => {},
    onApplied: (through) => log.push(`applied ${through}`),
    onFault: (fault) => faults.push(fault),
    onStuck: () => log.push("stuck"),
  });
  const finish = async (...outcome: Parameters<typeof finishCall>): Promise<void> => {
    finishCall(...outcome);
    await clock.advance(0);
  };
  const install = (through: number): void => {
    lastApplied = { term: 1, index: through };
  };
  return { applier, log, faults, finish, install, settle: (durationMs = 0) => clock.advance(durationMs) };
}

test("RS4: entries are applied in log order, one batch at a time, and a snapshot is installed between batches", async () => {
  const { applier, log, finish, settle } = await createApplier(12);
  applier.applyThrough(3);
  await settle();
  applier.applyThrough(12);
  const installed = applier.exclusive(() => Promise.resolve(log.push("installs a snapshot")));
  await settle();
  expect(log).toEqual(["applies 1 to 1"]);
  for (let batch = 0; batch < 4; batch += 1) await finish();
  await installed;
  const batches = log.filter((line) => line.startsWith("applies"));
  expect(batches).toEqual(["applies 1 to 1", "applies 2 to 3", "applies 4 to 7", "applies 8 to 12"]);
  expect(log.at(-1)).toBe("installs a snapshot");
});

test("slow entries are applied one at a time, so that the event loop turns between them", async () => {
  const { applier, log, finish, settle } = await createApplier(40);
  applier.applyThrough(40);
  for (let batch = 0; batch < 3; batch += 1) {
    await settle();
    await finish();
  }
  for (let batch = 0; batch < 3; batch += 1) {
    await settle(5_000);
    await finish();
  }
  const batches = log.filter((line) => line.startsWith("applies"));
  expect(batches.slice(3)).toEqual(["applies 8 to 15", "applies 16 to 16", "applies 17 to 17", "applies 18 to 18"]);
});

test("after a fault of the state machine nothing more is applied", async () => {
  const { applier, log, faults, finish, settle } = await createApplier(20);
  applier.applyThrough(20);
  await settle();
  await finish({ code: "io_failed", message: "the disk is gone" });
  applier.applyThrough(20);
  await settle();
  expect([log, faults.map(({ code }) => code)]).toEqual([["applies 1 to 1"], ["io_failed"]]);
});

test("a damaged state applies nothing more until a snapshot has replaced it", async () => {
  const { applier, log, faults, finish, install, settle } = await createApplier(20);
  applier.applyThrough(20);
  await settle();
  await finish({ code: "corrupt", message: "a row is damaged" }, "damaged");
  applier.applyThrough(20);
  await settle();
  expect([log, faults, applier.isStuck]).toEqual([["applies 1 to 1", "stuck"], [], true]);
  install(10);
  applier.applyThrough(20);
  await settle();
  expect([log.at(-1), applier.isStuck]).toEqual(["applies 11 to 11", false]);
});
