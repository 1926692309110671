import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { LeaderTerm } from "../../core/replication/leader-terms.ts";
import { BackgroundShare } from "../../tasks/background-share.ts";
import { KeySweeper } from "./key-sweeper.ts";
import { SLICE_KEYS } from "./overdue-search.ts";

const COMMIT_MS = 10;

let clock, consensus, background, sweeper, term;
let nextKey = 0;

const storedCount = () => consensus.machine.scan({ range: { kind: "prefix", prefix: "" }, limit: 0 }).count;

async function put(count, ttlMs) {
  const set = () => ({ kind: "set", key: `k${nextKey++}`, value: new Uint8Array(), ttlMs });
  await consensus.apply({
    kind: "transaction",
    compares: [],
    success: Array.from({ length: count }, set),
    failure: [],
  });
  sweeper.plan();
}

beforeEach(async () => {
  clock = createVirtualClock();
  consensus = new LoneConsensus(clock);
  Object.defineProperty(consensus, "held", { get: () => sleep(clock, COMMIT_MS) });
  background = new BackgroundShare(clock);
  const { state, logClock } = consensus;
  sweeper = new KeySweeper({ state, logClock, background, clock, logger: SILENT_LOGGER });
  await consensus.apply({ kind: "raiseWriteLevel", level: 2 });
  term = new LeaderTerm(clock);
  sweeper.beginTerm(term);
  await clock.advance(100);
});

test("a key goes soon after its time, even if a later one was planned, and then no timer is left", async () => {
  await put(1, 5_000);
  await put(1, 1_000);
  await clock.advance(1_000);
  expect(storedCount()).toBe(2);
  await clock.advance(40);
  expect(storedCount()).toBe(1);
  await clock.advance(5_000);
  expect([storedCount(), clock.pendingTimers]).toEqual([0, 0]);
});

test.each([
  [false, 20],
  [true, 10],
])("KSW1: with requests (%s), %i slices go in the time of twenty", async (hasRequests, sliceCount) => {
  for (let count = 0; count < 4; count += 1) await put(1_000, 1_000);
  await clock.advance(1_020);
  for (let passedMs = 0; passedMs < 20 * COMMIT_MS; passedMs += 1) {
    if (hasRequests) background.noteRequest();
    await clock.advance(1);
  }
  expect(4_000 - storedCount()).toBe(sliceCount * SLICE_KEYS);
});

test("KSW2: the deletion keeps up with a writer that is ten times as fast as its share", async () => {
  const counts = [];
  for (let passedMs = 0; passedMs < 600; passedMs += COMMIT_MS) {
    background.noteRequest();
    sweeper.noteTtlWrite(5 * SLICE_KEYS);
    await put(5 * SLICE_KEYS, 100);
    await clock.advance(COMMIT_MS);
    counts.push(storedCount());
  }
  // The keys of 100 ms are alive. The grace and the pause between rounds add less than that.
  expect(Math.max(...counts)).toBeLessThan(2 * 10 * 5 * SLICE_KEYS);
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
