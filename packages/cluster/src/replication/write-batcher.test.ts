import { AspenError } from "@aspenjs/api";
import { commandsOfEntry, decodeLogCommand, logCommandCells } from "@aspenjs/protocol/internal";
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
