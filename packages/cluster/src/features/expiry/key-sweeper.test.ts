import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { LeaderTerm } from "../../core/replication/leader-terms.ts";
import { BackgroundShare } from "../../tasks/background-share.ts";
import { DELAY_MS, KeySweeper, SHARED_SLICE_KEYS, SLICE_KEYS } from "./key-sweeper.ts";

const COMMIT_MS = 10;

let clock, consensus, background, space, sweeper, term;
let nextKey = 0;

const storedCount = () => consensus.machine.firstDeadlines(1_000_000, Infinity).length;

async function put(count, ttlMs, valueBytes = 0) {
  const set = () => ({ kind: "set", key: `k${nextKey++}`, value: new Uint8Array(valueBytes), ttlMs });
  const command = { kind: "transaction", compares: [], success: Array.from({ length: count }, set), failure: [] };
  sweeper.noteWrite(command);
  await consensus.apply(command);
  sweeper.plan();
}

beforeEach(async () => {
  clock = createVirtualClock();
  consensus = new LoneConsensus(clock);
  Object.defineProperty(consensus, "held", { get: () => sleep(clock, COMMIT_MS) });
  background = new BackgroundShare(clock);
  const { state, logClock } = consensus;
  space = { deletionsMax: () => Infinity, chargeDeletions() {}, refreshSoon() {} };
  sweeper = new KeySweeper({ state, space, logClock, background, clock, logger: SILENT_LOGGER });
  await consensus.apply({ kind: "raiseWriteLevel", level: 7 });
  term = new LeaderTerm(clock);
  sweeper.beginTerm(term);
  await clock.advance(100);
});

test("a key goes soon after its time, even if a later one was planned, and then no timer is left", async () => {
  await put(1, 5_000);
  await put(1, 1_000);
  await clock.advance(1_000);
  expect(storedCount()).toBe(2);
  await clock.advance(DELAY_MS + COMMIT_MS);
  expect(storedCount()).toBe(1);
  await clock.advance(5_000);
  expect([storedCount(), clock.pendingTimers]).toEqual([0, 0]);
});

test.each([
  [false, 20 * SLICE_KEYS],
  // The second slice is the first that notices the requests.
  [true, 2 * SLICE_KEYS + 9 * SHARED_SLICE_KEYS],
])("KSW1: with requests (%s), %i keys go in the time of twenty slices", async (hasRequests, keyCount) => {
  for (let count = 0; count < 8; count += 1) await put(1_000, 1_000);
  await clock.advance(1_000 + DELAY_MS);
  for (let passedMs = 0; passedMs < 20 * COMMIT_MS; passedMs += 1) {
    if (hasRequests) background.noteRequest();
    await clock.advance(1);
  }
  expect(8_000 - storedCount()).toBe(keyCount);
});

test("KSW2: the deletion keeps up with a writer that is ten times as fast as its share", async () => {
  const counts = [];
  for (let passedMs = 0; passedMs < 600; passedMs += COMMIT_MS) {
    background.noteRequest();
    for (let count = 0; count < 5; count += 1) await put(SLICE_KEYS, 100);
    await clock.advance(COMMIT_MS);
    counts.push(storedCount());
  }
  // The keys of 100 ms are alive. The grace and the pause between rounds add less than that.
  expect(Math.max(...counts)).toBeLessThan(2 * 10 * 5 * SLICE_KEYS);
});

test("KSW2: the deletion keeps up with a writer of large values, of which an entry deletes few", async () => {
  for (let passedMs = 0; passedMs < 600; passedMs += COMMIT_MS) {
    background.noteRequest();
    for (let count = 0; count < 4; count += 1) await put(2, 100, 400_000);
    await clock.advance(COMMIT_MS);
  }
  expect(storedCount()).toBeLessThan(2 * 10 * 8);
});

test("a deletion takes only as many keys as the disks have room for, and goes on when they have more", async () => {
  let room = 30;
  space.chargeDeletions = (count) => void (room -= count);
  space.deletionsMax = () => {
    if (room === 0) throw new AspenError("resource_exhausted", "no room");
    return room;
  };
  await put(100, 100);
  await clock.advance(1_000);
  expect(storedCount()).toBe(70);
  room = 1_000;
  await clock.advance(300);
  expect(storedCount()).toBe(0);
});

test("an entry that deletes nothing is repeated only after a pause", async () => {
  consensus.machine.firstDeadlines = () => [{ key: "stuck", deadlineMs: 0 }];
  sweeper.plan();
  await clock.advance(1_000);
  expect(consensus.proposed).toHaveLength(5);
});

test("a failed deletion is repeated, until another node leads", async () => {
  await put(1, 100);
  consensus.failure = new AspenError("unavailable", "no quorum");
  await clock.advance(1_000);
  consensus.failure = undefined;
  await clock.advance(300);
  expect(storedCount()).toBe(0);
  await put(1, 100);
  term.end();
  await clock.advance(1_000);
  expect([storedCount(), clock.pendingTimers]).toEqual([1, 0]);
});
