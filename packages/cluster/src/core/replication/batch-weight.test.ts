import { limits } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { BATCH_WEIGHT_MAX, batchWeightOf } from "./batch-weight.ts";

const GET = { kind: "get" };
const transaction = (fields) => ({ kind: "transaction", compares: [], success: [], failure: [], ...fields });
const steps = (...success) => transaction({ success });
const compares = (...targets) => transaction({ compares: targets.map((target) => ({ target })) });
const nested = (depth) => steps(depth === 1 ? GET : nested(depth - 1));

test.each([
  ["a set", { kind: "set" }, 2],
  ["a deletion", { kind: "delete" }, 2],
  ["a swap", { kind: "compareAndSwap" }, 3],
  ["a conditional deletion", { kind: "compareAndDelete" }, 3],
  ["five sets", { kind: "setMulti", pairs: Array.from({ length: 5 }) }, 10],
  ["five deletions", { kind: "deleteMulti", keys: Array.from({ length: 5 }) }, 10],
  ["an empty transaction", steps(), 1],
  ["two compares", compares("version", "value"), 3],
  ["a compare of a count", compares("count"), 17],
  ["five steps on one key each", steps(...["get", "set", "delete", "append", "add"].map((kind) => ({ kind }))), 6],
  ["both branches", transaction({ success: [GET], failure: [GET, GET] }), 4],
  ["a scan", steps({ kind: "scan", limit: 40 }), 41],
  ["a scan that only counts", steps({ kind: "scan", limit: 0 }), 17],
  ["a scan without a limit", steps({ kind: "scan" }), 1 + limits.scanLimitDefault],
  ["a move", steps({ kind: "move", limit: 40 }), 42],
  ["the deepest transaction that can be nested once more", nested(limits.transactionDepthMax - 1), 5],
])("the weight of %s covers its keys and its items in a folded batch", (_name, command, weight) => {
  expect(batchWeightOf(command)).toBe(weight);
});

test.each([
  ["a range deletion", { kind: "deleteRange" }],
  ["a lease grant", { kind: "leaseGrant" }],
  ["a lease revocation", { kind: "leaseRevoke" }],
  ["a range deletion in a nested failure branch", steps(transaction({ failure: [{ kind: "deleteRange" }] }))],
  ["a compare that reads a whole range", compares("version", "newestModRevision")],
  ["a failure branch that is too deep", transaction({ failure: [nested(limits.transactionDepthMax - 1)] })],
])("%s fits no batch", (_name, command) => {
  expect(batchWeightOf(command)).toBeGreaterThan(BATCH_WEIGHT_MAX);
});
