import { expect, test } from "vitest";
import { findStaleReadViolation } from "./stale-reads.ts";

const WRITE = { kind: "write", client: "writer", invokedAt: 10, returnedAt: 20, revision: 2, keys: ["a", "b"] };
const SEEN = { kind: "observation", client: "reader", invokedAt: 30, returnedAt: 40, revision: 2 };

test.each([
  ["an old state of another client", "other", 50, 1, { a: 1, b: 1 }, undefined],
  ["an old state before a write", "writer", 5, 1, { a: 1 }, undefined],
  ["an old state of another key during a write", "writer", 15, 1, { c: 1 }, undefined],
  ["an old state during another read", "reader", 40, 1, { a: 1 }, undefined],
  ["a whole transaction", "writer", 50, 2, { a: 2, b: 2 }, undefined],
  ["an old state after a write", "writer", 25, 1, { c: 1 }, "ownWrites"],
  ["an old state after the call of a write", "writer", 15, 1, { a: undefined }, "ownWrites"],
  ["an old state after another read", "reader", 50, 1, { c: 1 }, "monotonic"],
  ["half a transaction at its revision", "other", 50, 2, { a: 2, b: 1 }, "wholeTransactions"],
  ["half a transaction before its revision", "other", 50, 1, { a: 2, b: 1 }, "wholeTransactions"],
])("the verdict on %s", (_name, client, invokedAt, revision, found, rule) => {
  const entries = Object.entries(found);
  const read = { kind: "staleRead", client, invokedAt, returnedAt: 60, revision, entries, follows: "calledWrites" };
  expect(findStaleReadViolation([read, WRITE, SEEN])?.rule).toBe(rule);
});
