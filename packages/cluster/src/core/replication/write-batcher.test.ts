import {
  commandsOfEntry,
  decodeLogBatch,
  decodeLogCommand,
  encodeLogBatch,
  logCommandCells,
  PIPELINED_WRITES,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { BATCH_WEIGHT_MAX } from "./batch-weight.ts";
import { WriteBatcher } from "./write-batcher.ts";

const cellsOf = (key) => logCommandCells({ action: { kind: "delete", key } });
const groupOf = (key, weight = 2) => ({ kind: "cells", bytes: cellsOf(key), writeCount: 1, weight });

/** The result of a write is its key. */
function setUp(failure) {
  const entries = [];
  const propose = async ({ seal }) => {
    const keys = commandsOfEntry(seal()).map((command) => decodeLogCommand(command).action.key);
    entries.push(keys.join(""));
    if (failure !== undefined) return Promise.reject(failure);
    return { kind: "batch", results: keys };
  };
  return { entries, batcher: new WriteBatcher({ raft: { propose }, logClock: { nowMs: () => 1 } }) };
}

test("groups that are given together share an entry, and each gets its own result", async () => {
  const { entries, batcher } = setUp();
  const outcomes = Promise.all(["a", "b", "c"].map((key) => batcher.proposeBatched(groupOf(key))));
  await Promise.resolve();
  expect([entries, await outcomes]).toEqual([["abc"], [["a"], ["b"], ["c"]]]);
});

test("KWB1: commands keep their order around one that goes alone, and around a full batch", async () => {
  const { entries, batcher } = setUp();
  for (const key of ["a", "b"]) void batcher.proposeBatched(groupOf(key));
  void batcher.proposeAlone(cellsOf("c"));
  for (const key of ["d", "e", "f"]) void batcher.proposeBatched(groupOf(key, BATCH_WEIGHT_MAX / 2));
  await Promise.resolve();
  expect(entries).toEqual(["ab", "c", "de", "f"]);
});

test("a batch with an unknown outcome is not proposed again", async () => {
  const error = new AspenError("unavailable", "the leader has changed");
  const { entries, batcher } = setUp(error);
  const outcomes = Promise.all(["a", "b"].map((key) => batcher.proposeBatched(groupOf(key))));
  await Promise.resolve();
  expect([entries, (await outcomes).flat()]).toEqual([["ab"], ["a", "b"].map(() => ({ kind: "failed", error }))]);
});

/** A group of one deletion for each letter. */
function itemsOf(keys) {
  const parts = keys.split("").map((key) => groupOf(key));
  return { kind: "items", bytes: decodeLogBatch(encodeLogBatch(parts, 0)).items, writeCount: keys.length, weight: 2 };
}

/** A batcher whose proposals wait until the test answers them. */
function setUpWaiting() {
  const proposals = [];
  const logClock = { timeMs: 1, nowMs: () => logClock.timeMs };
  const propose = (proposal) => new Promise((resolve, reject) => void proposals.push({ ...proposal, resolve, reject }));
  return { proposals, logClock, batcher: new WriteBatcher({ raft: { propose }, logClock }) };
}

test("KWB3: groups of several writes get exactly their own results", async () => {
  const { batcher } = setUp();
  const outcomes = await Promise.all(["ab", "c", "def"].map((keys) => batcher.proposeBatched(itemsOf(keys))));
  expect(outcomes).toEqual([["a", "b"], ["c"], ["d", "e", "f"]]);
});

test.each([
  { sizes: [64, 64, 1], entriesKib: [128, 1] },
  { sizes: [100, 29, 99, 1], entriesKib: [100, 128, 1] },
])("groups of $sizes KiB make entries of $entriesKib KiB", async ({ sizes, entriesKib }) => {
  const { proposals, batcher } = setUpWaiting();
  for (const size of sizes) void batcher.proposeBatched({ ...groupOf("a"), bytes: new Uint8Array(size * 1_024) });
  await Promise.resolve();
  expect(proposals.map(({ byteLength }) => byteLength / 1_024)).toEqual(entriesKib);
});

test("KWB2: each batch leaves without waiting for the response to the one before", async () => {
  const { proposals, batcher } = setUpWaiting();
  for (const count of [1, 2, 3]) {
    void batcher.proposeBatched(groupOf("a", BATCH_WEIGHT_MAX));
    await Promise.resolve();
    expect(proposals).toHaveLength(count);
  }
});

test("a group that fits no batch is a bug", () => {
  expect(() => setUp().batcher.proposeBatched(groupOf("a", BATCH_WEIGHT_MAX + 1))).toThrow();
});

test.each([
  [PIPELINED_WRITES - 1, false],
  [PIPELINED_WRITES, true],
])("an entry is marked as pipelined only from PIPELINED_WRITES writes on (%i writes)", async (count, isPipelined) => {
  const { proposals, batcher } = setUpWaiting();
  for (const writeCount of [1, count - 1]) void batcher.proposeBatched({ ...groupOf("a"), writeCount });
  await Promise.resolve();
  expect(proposals).toMatchObject([{ isPipelined }]);
});

test("an entry gets the log time at which it takes its place in the log, and not that of its proposal", () => {
  const { proposals, logClock, batcher } = setUpWaiting();
  void batcher.proposeBatched(groupOf("a"));
  void batcher.proposeAlone(cellsOf("b"));
  logClock.timeMs = 50;
  expect(proposals.map(({ seal }) => decodeLogCommand(commandsOfEntry(seal())[0]).logTimeMs)).toEqual([50, 50]);
  expect(proposals[1].byteLength).toBe(cellsOf("b").byteLength);
});

const errorOf = (code, outcome) => new AspenError(code, "refused", { details: { outcome } });

test.each([errorOf("corrupt", "unknown"), errorOf("corrupt"), errorOf("not_leader", "not_applied")])(
  "the error $code with $details is the outcome of every write of the batch, and none is repeated",
  async (error) => {
    const { entries, batcher } = setUp(error);
    const outcomes = await Promise.all(["ab", "c"].map((keys) => batcher.proposeBatched(itemsOf(keys))));
    const failure = { kind: "failed", error };
    expect([entries, outcomes]).toEqual([["abc"], [[failure, failure], [failure]]]);
  },
);

test("KWB3: when one write needs a damaged part of the state, the others of its batch still take effect", async () => {
  const error = errorOf("corrupt", "not_applied");
  const entries = [];
  const propose = async ({ seal }) => {
    const keys = commandsOfEntry(seal()).map((command) => decodeLogCommand(command).action.key);
    entries.push(keys.join(""));
    if (keys.includes("X")) throw error;
    return keys[0];
  };
  const batcher = new WriteBatcher({ raft: { propose }, logClock: { nowMs: () => 1 } });
  const outcomes = await Promise.all([itemsOf("aXb"), groupOf("c")].map((group) => batcher.proposeBatched(group)));
  expect(entries).toEqual(["aXbc", "a", "X", "b", "c"]);
  expect(outcomes).toEqual([["a", { kind: "failed", error }, "b"], ["c"]]);
});
