import { AssertionFailure } from "@aspenjs/runtime";
import { describe, expect, test } from "vitest";
import { codeOf } from "../../test/refusal-of.ts";
import { addsData, assertWriteCommand, filterCommand, mapCommand, mapResult, keySetOfWrite } from "./any-command.ts";
import type { TransactionOperation } from "./transaction.ts";
import type { WriteCommand, WriteResult } from "./write-command.ts";

const value = Uint8Array.of(7);
const range = { kind: "prefix", prefix: "r" } as const;
const expected = { kind: "value", value } as const;
const inFailure = (step: TransactionOperation): WriteCommand => ({
  kind: "transaction",
  compares: [],
  success: [],
  failure: [step],
});

/** A command, its keys, whether it names the range, and whether it adds data. */
const SAMPLES: readonly (readonly [WriteCommand, readonly string[], boolean, boolean])[] = [
  [{ kind: "set", key: "a", value, leaseId: 1 }, ["a"], false, true],
  [{ kind: "setMulti", pairs: ["a", "b"].map((key) => ({ key, value })) }, ["a", "b"], false, true],
  [{ kind: "delete", key: "a" }, ["a"], false, false],
  [{ kind: "deleteMulti", keys: ["a", "b"] }, ["a", "b"], false, false],
  [{ kind: "deleteRange", range }, [], true, false],
  [{ kind: "compareAndSwap", key: "a", value, expected }, ["a"], false, true],
  [{ kind: "compareAndDelete", key: "a", expected }, ["a"], false, false],
  [{ kind: "leaseGrant", ttlMs: 1_000, leaseId: 1 }, [], false, true],
  [{ kind: "leaseRevoke", leaseId: 1 }, [], false, false],
  [inFailure({ kind: "get", key: "a" }), ["a"], false, false],
  [inFailure({ kind: "set", key: "a", value }), ["a"], false, true],
  [inFailure({ kind: "delete", key: "a" }), ["a"], false, false],
  [inFailure({ kind: "deleteRange", range }), [], true, false],
  [inFailure({ kind: "touch", key: "a", ttlMs: 1_000 }), ["a"], false, false],
  [inFailure({ kind: "scan", range }), [], true, false],
  [
    {
      kind: "transaction",
      compares: [
        { key: "a", target: "value", operator: "=", value },
        { key: "b", target: "lease", operator: "=", number: 0 },
      ],
      success: [{ kind: "get", key: "c" }],
      failure: [],
    },
    ["a", "b", "c"],
    false,
    false,
  ],
];

describe.each(SAMPLES)("sample %#", (command, keys, hasRange, isAdding) => {
  test("has the expected keys and ranges, and reports whether it adds data", () => {
    expect({ ...keySetOfWrite(command) }).toEqual({ keys, ranges: hasRange ? [range] : [] });
    expect(addsData(command)).toBe(isAdding);
    expect(mapCommand(command, {})).toBe(command);
  });

  test("is rejected with a system key in place of any of its keys", () => {
    assertWriteCommand(command);
    for (const replaced of keys) {
      const mapped = mapCommand(command, { key: (key) => (key === replaced ? "\u0000system" : key) });
      expect(codeOf(() => assertWriteCommand(mapped))).toBe("invalid_request");
    }
  });

  test("loses the keys and ranges that a filter hides", () => {
    const visible = filterCommand(
      command,
      (key) => key === "b",
      () => undefined,
    );
    const withoutKeys = keys.length === 0 && !hasRange ? [] : undefined;
    expect(visible && keySetOfWrite(visible).keys).toEqual(keys.includes("b") ? ["b"] : withoutKeys);
  });
});

test.each(["increment", "constructor", "__proto__"])("the unknown kind %s is refused everywhere", (kind) => {
  const unknown = { kind, key: "a" };
  for (const command of [unknown as WriteCommand, inFailure(unknown as TransactionOperation)]) {
    for (const use of [assertWriteCommand, keySetOfWrite, addsData]) {
      expect(() => use(command)).toThrow(AssertionFailure);
    }
  }
  expect(() => mapResult({ kind, revision: 1 } as WriteResult, {})).toThrow(AssertionFailure);
});

test("a step is no command, and a command is no step unless it is defined as one", () => {
  const deleteMulti: unknown = { kind: "deleteMulti", keys: ["a"] };
  const get: unknown = { kind: "get", key: "a" };
  expect(() => assertWriteCommand(inFailure(deleteMulti as TransactionOperation))).toThrow(AssertionFailure);
  expect(() => assertWriteCommand(get as WriteCommand)).toThrow(AssertionFailure);
});
