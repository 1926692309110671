import type { LogIndex, StateMachine } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { expect, test } from "vitest";
import { Compactor } from "./compactor.ts";

const COMMAND_BYTES = 1_000;

interface Setup {
  readonly isFlushPostponed?: boolean;
  readonly confirmed?: readonly LogIndex[];
  readonly snapshotBytes?: number;
  /** The last entry that the state machine has stored by itself. Default: it does not tell. */
  readonly stored?: () => LogIndex;
}

/** A log of commands of about 1,000 bytes. Compactions remove 10 entries or 20 kB, and leave 30 entries or 20 kB. */
async function createLog() {
  const opened = await createMemoryLogStore({ storeId: "a" });
  assert(opened.kind === "opened", "a memory log store opens");
  const { store } = opened;
  const write = (count: number, byteLength = COMMAND_BYTES): LogIndex => {
    for (let left = count; left > 0; left -= 1) {
      const payload = { kind: "command", command: new Uint8Array(byteLength) } as const;
      void store.append({ entries: [{ term: 1, index: store.state.last.index + 1, payload }] });
    }
    return store.state.last.index;
  };
  /** A new process: what it knows comes from the log. */
  const start = ({ confirmed = [], snapshotBytes, stored, isFlushPostponed = false }: Setup = {}) => {
    let flushCount = 0;
    let applied = 0;
    const snapshot = snapshotBytes === undefined ? undefined : { byteLength: snapshotBytes };
    const stateMachine = {
      latestSnapshot: snapshot as StateMachine<unknown>["latestSnapshot"],
      flush: () => {
        flushCount += 1;
        return Promise.resolve({ kind: "flushed", durable: { term: 1, index: applied } } as const);
      },
      ...(stored && {
        sync: () =>
          Promise.resolve({ kind: "flushed", durable: { term: 1, index: stored() }, isFlushPostponed } as const),
      }),
    };
    const compactor = new Compactor({
      logStore: store,
      stateMachine,
      compactionEntries: 10,
      compactionBytes: 20 * COMMAND_BYTES,
      retained: { entries: 30, bytes: 20 * COMMAND_BYTES },
      confirmed: () => confirmed,
      onPurgeable: (index) => void store.purge({ term: 1, index }),
      onFault: (fault) => expect(fault).toBeUndefined(),
    });
    const apply = async (through: LogIndex): Promise<LogIndex> => {
      applied = through;
      compactor.noteApplied(through);
      await new Promise(setImmediate);
      return store.state.purged.index;
    };
    return { apply, flushes: () => flushCount, compactor };
  };
  return { store, write, start };
}

test("large entries leave the log, although they are few", async () => {
  const { write, start } = await createLog();
  const { apply, flushes } = start();
  expect(await apply(write(38))).toBe(0);
  expect(await apply(write(2))).toBeGreaterThanOrEqual(20);
  expect(flushes()).toBe(1);
  // One entry that is larger than all that may be retained leaves as well.
  expect(await apply(write(1, 50 * COMMAND_BYTES))).toBe(41);
});

test("small entries stay up to their number", async () => {
  const { write, start } = await createLog();
  const { apply } = start();
  expect(await apply(write(39, 10))).toBe(0);
  expect(await apply(write(1, 10))).toBe(10);
});

test("restarts do not postpone a compaction", async () => {
  const { write, start } = await createLog();
  for (let restart = 1; restart < 8; restart += 1) expect(await start().apply(write(5))).toBe(0);
  expect(await start().apply(write(5))).toBeGreaterThanOrEqual(20);
});

test("a follower that catches up keeps what it lacks, up to the size of a snapshot", async () => {
  for (const [confirmed, snapshotBytes, purged] of [
    [[90, 15], 90 * COMMAND_BYTES, 15],
    [[90, 15], 50 * COMMAND_BYTES, 51],
    [[90, 15], undefined, 81],
    [[90, 85], 90 * COMMAND_BYTES, 81],
  ] as const) {
    const { write, start } = await createLog();
    const { apply, flushes } = start({ confirmed, ...(snapshotBytes === undefined ? {} : { snapshotBytes }) });
    expect(await apply(write(100))).toBe(purged);
    // The state is synced again only when a compaction may remove more.
    expect([await apply(write(1)), flushes()]).toEqual([purged, 1]);
  }
});

test("a snapshot is overtaken when more is written behind it than a follower may keep", async () => {
  const { write, start } = await createLog();
  const { compactor } = start();
  const lastIncluded = { term: 1, index: write(10) };
  write(30);
  expect(compactor.isOvertaken({ lastIncluded, byteLength: 1 })).toBe(false);
  write(10);
  expect(compactor.isOvertaken({ lastIncluded, byteLength: 1 })).toBe(true);
  expect(compactor.isOvertaken({ lastIncluded, byteLength: 30 * COMMAND_BYTES })).toBe(false);
});

test("the log leaves behind what the state machine has stored, which is flushed only when that is little", async () => {
  const { write, start } = await createLog();
  let stored = 25;
  const { apply, flushes } = start({ stored: () => stored });
  expect([await apply(write(50, 10)), flushes()]).toEqual([0, 0]);
  stored = 45;
  expect([await apply(write(10, 10)), flushes()]).toEqual([15, 0]);
  stored = 20;
  expect([await apply(write(30, 10)), flushes()]).toEqual([60, 1]);
});

test("a state machine that postpones its flush is not flushed, and the log keeps what it has not stored", async () => {
  const { write, start } = await createLog();
  const { apply, flushes } = start({ stored: () => 30, isFlushPostponed: true });
  expect(await apply(write(100))).toBeLessThanOrEqual(30);
  expect(flushes()).toBe(0);
});

test("a node compacts sooner once a burst of writes is over", async () => {
  const { store, write } = await createLog();
  const index = write(12_000, 1);
  const purges: LogIndex[] = [];
  const compactor = new Compactor({
    logStore: store,
    stateMachine: { latestSnapshot: undefined, flush: async () => ({ kind: "flushed", durable: { term: 1, index } }) },
    compactionEntries: 40_000,
    compactionBytes: Infinity,
    retained: { entries: 1_000, bytes: Infinity },
    confirmed: () => [],
    onPurgeable: (through) => void purges.push(through),
    onFault: (fault) => expect(fault).toBeUndefined(),
  });
  for (const expected of [[], [11_000]]) {
    compactor.noteElapsed(10_000, index);
    await new Promise(setImmediate);
    expect(purges).toEqual(expected);
  }
});

test("so it does after a burst of a few large entries, and keeps fewer of them", async () => {
  const { store, write } = await createLog();
  const index = write(90, 110_000);
  const purges: LogIndex[] = [];
  const compactor = new Compactor({
    logStore: store,
    stateMachine: { latestSnapshot: undefined, flush: async () => ({ kind: "flushed", durable: { term: 1, index } }) },
    compactionEntries: 40_000,
    compactionBytes: 20_000_000,
    retained: { entries: 1_000, bytes: 20_000_000 },
    quietRetainedBytes: 1_000_000,
    confirmed: () => [],
    onPurgeable: (through) => void purges.push(through),
    onFault: (fault) => expect(fault).toBeUndefined(),
  });
  // As after a snapshot, which the log does not know of yet.
  compactor.noteElapsed(10_000, index + 500);
  for (const expected of [[], [81]]) {
    compactor.noteElapsed(10_000, index);
    await new Promise(setImmediate);
    expect(purges).toEqual(expected);
  }
});

test("a snapshot may be installed during a compaction", async () => {
  const { write, start } = await createLog();
  expect(await start({ stored: () => 500 }).apply(write(50, 1))).toBe(20);
});
