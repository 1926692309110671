import { compareKeys, limits, type KeyRange, type LogAction } from "@aspenjs/kv";
import type { LogEntry } from "@aspenjs/ports";
import { describe, expect, test } from "vitest";
import { bytesOf, checkLogFilter, entryOf } from "../../../../test/models/log-filter-model.ts";
import { LogFilter, recordsOf } from "./log-filter.ts";

describe("what a log subscriber sees of an entry", () => {
  test("KF1: contains everything about keys with its prefixes, and nothing about others", () => {
    checkLogFilter(1, 1_000);
  });

  test("is the whole command if it is within a prefix", () => {
    const action: LogAction = { kind: "deleteRange", range: { kind: "range", start: "a/b", end: "a/c" } };
    expect(new LogFilter(["a/"]).view(recordsOf(entryOf(action))[0])).toEqual({
      index: 7,
      term: 2,
      kind: "command",
      logTimeMs: 9,
      write: { sessionId: 5, sequence: 6 },
      action,
      isPartial: false,
    });
  });

  test("KF1: has only the expired keys with its prefixes", () => {
    const action: LogAction = { kind: "expireKeys", keys: ["b/1", "a/1", "a/2"] };
    const [record] = recordsOf(entryOf(action));
    const viewOf = (...keyPrefixes: string[]) => new LogFilter(keyPrefixes).view(record);
    expect(viewOf("a/")).toMatchObject({ action: { kind: "expireKeys", keys: ["a/1", "a/2"] }, isPartial: true });
    expect([viewOf(), viewOf("a/", "b/"), viewOf("c/")]).toEqual([record, record, undefined]);
  });

  test("KF2: is nothing if the subscriber has prefixes and the entry names no keys", () => {
    const actions: LogAction[] = [
      { kind: "openSession" },
      { kind: "closeSession" },
      { kind: "leaseGrant", ttlMs: 1_000 },
      { kind: "leaseRevoke", leaseId: 3 },
      { kind: "renewLeases", leaseIds: [3] },
      { kind: "expireLeases", leaseIds: [3] },
      { kind: "extendLeases" },
    ];
    const membership = {
      voters: [1],
      outgoingVoters: [],
      learners: [],
      nodes: [{ nodeId: 1, peerId: "p", addresses: [] }],
    };
    const entries: LogEntry[] = [
      ...actions.map(entryOf),
      { index: 8, term: 2, payload: { kind: "blank" } },
      { index: 9, term: 2, payload: { kind: "membership", membership } },
    ];
    for (const entry of entries) {
      const record = recordsOf(entry)[0];
      expect(new LogFilter([]).view(record)).toEqual(record);
      for (const prefix of ["", "a"]) expect(new LogFilter([prefix]).view(record)).toBeUndefined();
    }
  });

  test("KF3: never contains system keys", () => {
    const value = new Uint8Array([1]);
    const mixed: LogAction = {
      kind: "setMulti",
      pairs: [
        { key: "\u0000s", value },
        { key: "a", value },
      ],
    };
    for (const keyPrefixes of [[], [""], ["\u0000", "a"]]) {
      const filter = new LogFilter(keyPrefixes);
      expect(filter.view(recordsOf(entryOf({ kind: "delete", key: "\u0000s" }))[0])).toBeUndefined();
      expect(filter.view(recordsOf(entryOf(mixed))[0])).toMatchObject({
        action: { kind: "setMulti", pairs: [{ key: "a", value }] },
        isPartial: true,
      });
    }
  });

  test("fits in a frame also for the largest transaction, whose ranges get longer bounds", () => {
    const prefix = (letter: string) => letter.repeat(limits.keyBytesMax - 4);
    const keyPrefixes = [prefix("b"), prefix("y")];
    const value = new Uint8Array(limits.valueBytesMax - 2 * limits.keyBytesMax);
    const sets = Array.from({ length: 7 }, (_, item) => ({
      kind: "set" as const,
      key: `${prefix("b")}${item}`,
      value,
    }));
    const range: KeyRange = { kind: "prefix", prefix: "" };
    const scan = { kind: "scan" as const, range, limit: 1 };
    const action: LogAction = {
      kind: "transaction",
      compares: [{ key: prefix("b"), target: "value", operator: "=", value }],
      success: Array.from({ length: limits.transactionItemsMax - 8 }, () => scan),
      failure: sets,
    };
    const view = new LogFilter(keyPrefixes).view(recordsOf(entryOf(action))[0]);
    expect(view).toMatchObject({ isPartial: true });
    expect(view === undefined ? 0 : bytesOf(view).byteLength).toBeGreaterThan(limits.commandBytesMax + 1_900_000);
    const narrowed =
      view?.kind === "command" && view.action.kind === "transaction" ? view.action.success[0] : undefined;
    expect(
      narrowed?.kind === "scan" &&
        narrowed.range.kind === "range" &&
        compareKeys(narrowed.range.start, narrowed.range.end),
    ).toBeLessThan(0);
  });
});
