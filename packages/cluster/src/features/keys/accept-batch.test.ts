import { limits } from "@aspenjs/kv";
import { WRITE_LEVEL_KEY } from "@aspenjs/kv/internal";
import { decodeLogBatch, encodeLogBatch, logCommandCells } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { createWriteDeps, FULL, nameOf, set, setBlob, TICKET } from "../../../test/write-deps.ts";
import { acceptBatch } from "./accept-batch.ts";

const KIB = 1_024;
const SCOPED = { ...TICKET, keyPrefixes: ["a/"] };
const RANGE = { kind: "deleteRange", range: { kind: "prefix", prefix: "a/" } };
const cellsOf = (action) => logCommandCells({ action });
/** A command with this weight. */
const scan = (weight) => ({
  kind: "transaction",
  compares: [],
  success: [{ kind: "scan", range: RANGE.range, limit: weight - 1 }],
  failure: [],
});

function itemsOf(commands) {
  const parts = commands.map((command) => ({ kind: "cells", bytes: cellsOf(command) }));
  return decodeLogBatch(encodeLogBatch(parts, 0)).items;
}

const namesOf = (proposed) => proposed.map(({ names }) => names.join(" "));

test.each([
  ["small writes", [set("a"), set("b"), set("c")], ["a b c"]],
  ["writes around a range deletion", [set("a"), set("b"), RANGE, set("c")], ["a b", "deleteRange", "c"]],
  ["writes around a large value", [set("a"), setBlob("B"), set("c"), set("d")], ["a", "B", "c d"]],
  ["writes that end with a large value", [set("a"), setBlob("B")], ["a", "B"]],
  ["writes of just the weight of an entry", [set("a"), scan(996), set("b")], ["a transaction b"]],
  ["writes of more weight", [set("a"), scan(997), set("b"), set("c")], ["a transaction", "b c"]],
  ["writes of too many bytes", ["a", "b", "c", "d", "e"].map((key) => set(key, 50 * KIB)), ["a b", "c d", "e"]],
  ["writes around one of too many bytes", [set("a"), set("B", 129 * KIB), set("c")], ["a", "B", "c"]],
])("%s reach the log in their order, and each gets its own result", async (_name, commands, groups) => {
  const { deps, proposed, admitted } = createWriteDeps();
  expect(await acceptBatch(deps, itemsOf(commands), TICKET)).toEqual(commands.map(nameOf));
  expect(namesOf(proposed)).toEqual(groups);
  expect(admitted).toEqual(commands.map((command) => [nameOf(command), cellsOf(command).byteLength]));
  for (const { byteLength = 0 } of proposed) expect(byteLength).toBeLessThanOrEqual(128 * KIB);
});

test("a group states the number and the weight of its writes", async () => {
  const { deps, proposed } = createWriteDeps();
  await acceptBatch(deps, itemsOf([set("a"), scan(40), RANGE, set("b")]), TICKET);
  expect(proposed).toMatchObject([
    { kind: "items", writeCount: 2, weight: 42 },
    { mayShareEntry: true },
    { kind: "items", writeCount: 1, weight: 2 },
  ]);
});

describe.each([
  { way: "in groups", ticket: TICKET },
  { way: "under a ticket with prefixes", ticket: SCOPED },
])("$way", ({ ticket }) => {
  test.each([
    ["FS1: a write without room", set("a/full"), FULL.code],
    ["FS1: a large value without room", setBlob("a/full"), FULL.code],
    ["a write to a system key", set(WRITE_LEVEL_KEY), ticket === SCOPED ? "forbidden" : "invalid_request"],
  ])("%s fails alone, and does not reach the log", async (_name, command, code) => {
    const { deps, proposed } = createWriteDeps();
    const outcomes = await acceptBatch(deps, itemsOf([command, set("a/1"), command, set("a/2"), command]), ticket);
    const failure = { kind: "failed", error: { code } };
    expect(outcomes).toMatchObject([failure, "a/1", failure, "a/2", failure]);
    expect(namesOf(proposed)).toEqual(["a/1", "a/2"]);
  });

  test("a node without a space guard takes every write", async () => {
    const { deps } = createWriteDeps();
    expect(await acceptBatch({ ...deps, space: undefined }, itemsOf([set("a/full")]), ticket)).toEqual(["a/full"]);
  });

  test("a large value is not written before its blob is checked", async () => {
    const { deps, proposed } = createWriteDeps();
    const error = new AspenError("not_found", "no such blob");
    deps.largeValues.write = () => Promise.reject(error);
    const outcomes = await acceptBatch(deps, itemsOf([setBlob("a/1"), set("a/2")]), ticket);
    expect([outcomes, namesOf(proposed)]).toEqual([[{ kind: "failed", error }, "a/2"], ["a/2"]]);
  });
});

test("a ticket with prefixes writes only its own keys, and has its sessions translated", async () => {
  const { deps, proposed } = createWriteDeps();
  const session = { sessionId: 1, sequence: 1, acknowledgedThrough: 0 };
  const parts = ["b/1", "a/1"].map((key) => ({ kind: "cells", bytes: logCommandCells({ action: set(key), session }) }));
  const outcomes = await acceptBatch(deps, decodeLogBatch(encodeLogBatch(parts, 0)).items, SCOPED);
  expect(outcomes).toMatchObject([{ kind: "failed", error: { code: "forbidden" } }, "a/1"]);
  expect(proposed).toMatchObject([{ names: ["a/1"], session: { sessionId: 101 }, mayShareEntry: true }]);
});

test("a write that is heavier than an entry goes alone", async () => {
  const { deps, proposed } = createWriteDeps();
  await acceptBatch(deps, itemsOf([scan(limits.transactionItemsMax + 1)]), TICKET);
  expect(proposed).toMatchObject([{ action: { kind: "transaction" } }]);
});

test("a batch that cannot be read to its end is rejected as a whole", async () => {
  const { deps, proposed } = createWriteDeps();
  const items = itemsOf([set("a"), set("b")]).subarray(0, -1);
  await expect(acceptBatch(deps, items, TICKET)).rejects.toMatchObject({ code: "invalid_request" });
  expect(proposed).toEqual([]);
});
