import type { KeyChange, KeyValueEntry, WriteCommand } from "@aspenjs/kv";
import { describe, expect, test } from "vitest";
import { MemoryTable } from "../keys/memory-table.ts";
import { LeaseTable } from "../leases/lease-table.ts";
import { netChanges, type KeyStep } from "./key-changes.ts";
import { applyWrite } from "./write-interpreter.ts";

function entryOf(key: string, modRevision: number, text = ""): KeyValueEntry {
  return { key, value: new TextEncoder().encode(text), createRevision: 1, modRevision, version: modRevision };
}

const set = (key: string, previous: KeyValueEntry | undefined, text = ""): KeyStep => ({
  key,
  previous,
  entry: entryOf(key, 9, text),
});
const deletion = (key: string, previous: KeyValueEntry): KeyStep => ({ key, previous, entry: undefined });

const changesOf = (steps: readonly KeyStep[]): readonly KeyChange[] => netChanges(steps).changes;

describe("the changes of a command", () => {
  const old = entryOf("k", 3);

  test("are one change per key, from its entry before the command to that after it", () => {
    const between = entryOf("k", 9, "between");
    expect(changesOf([set("k", old, "between"), set("k", between, "last")])).toStrictEqual([
      { kind: "put", entry: entryOf("k", 9, "last"), previous: old },
    ]);
    expect(changesOf([set("k", old), deletion("k", between)])).toStrictEqual([
      { kind: "delete", key: "k", previous: old },
    ]);
    expect(changesOf([deletion("k", old), set("k", undefined, "again")])).toStrictEqual([
      { kind: "put", entry: entryOf("k", 9, "again"), previous: old },
    ]);
    expect(changesOf([deletion("k", old), set("k", undefined), deletion("k", between)])).toStrictEqual([
      { kind: "delete", key: "k", previous: old },
    ]);
  });

  test("leave out a key that the command creates and deletes", () => {
    const made = entryOf("k", 9);
    expect(changesOf([set("k", undefined), deletion("k", made)])).toStrictEqual([]);
    expect(changesOf([set("k", undefined), set("l", undefined), deletion("k", made)])).toStrictEqual([
      { kind: "put", entry: entryOf("l", 9) },
    ]);
    expect(changesOf([])).toStrictEqual([]);
  });

  test("have a key as touched only if nothing else has changed it", () => {
    const entry = { ...old, expiry: { ttlMs: 100, deadlineMs: 500 } };
    const touch = { key: "k", previous: old, entry, isTouch: true };
    expect(netChanges([touch, touch])).toStrictEqual({ changes: [], touches: [{ key: "k", deadlineMs: 500 }] });
    expect(netChanges([set("k", old), touch])).toStrictEqual({
      changes: [{ kind: "put", entry, previous: old }],
      touches: [],
    });
    expect(netChanges([touch, deletion("k", entry)])).toStrictEqual({
      changes: [{ kind: "delete", key: "k", previous: old }],
      touches: [],
    });
  });

  test("are in the order of UTF-8", () => {
    const keys = ["b", "\u{10000}", "a", "\uFFFD", "aa"];
    const changes = changesOf(keys.map((key) => set(key, undefined)));
    expect(changes.map((change) => change.kind === "put" && change.entry.key)).toEqual([
      "a",
      "aa",
      "b",
      "\uFFFD",
      "\u{10000}",
    ]);
  });
});

describe("a command that deletes large values", () => {
  const VALUE_BYTES = 1_000;
  const keys = Array.from({ length: 50 }, (_, position) => `k/${position + 10}`);

  /** How many bytes of deleted values reach the history. */
  function recordedBytes(command: WriteCommand, previousBytesMax?: number): number {
    let recorded: readonly KeyChange[] = [];
    const value = new Uint8Array(VALUE_BYTES);
    applyWrite(command, {
      table: new MemoryTable(keys.map((key) => ({ key, value, createRevision: 1, modRevision: 1, version: 1 }))),
      leases: new LeaseTable({ leases: [], extendedAtMs: 0 }),
      history: {
        ...(previousBytesMax === undefined ? {} : { previousBytesMax }),
        record: (_revision, _logTimeMs, changes) => (recorded = changes),
      },
      revision: 1,
      index: 2,
      logTimeMs: 0,
    });
    expect(recorded.length).toBe(keys.length);
    return recorded.reduce((sum, { previous }) => sum + (previous?.value.byteLength ?? 0), 0);
  }

  test.each<WriteCommand>([
    { kind: "deleteRange", range: { kind: "prefix", prefix: "k/" } },
    { kind: "deleteMulti", keys },
    { kind: "setMulti", pairs: keys.map((key) => ({ key, value: new Uint8Array() })) },
  ])("holds no more of them than the history needs to drop them: $kind", (command) => {
    const bytesMax = 5 * VALUE_BYTES;
    expect(recordedBytes(command, bytesMax)).toBeGreaterThan(bytesMax - VALUE_BYTES);
    expect(recordedBytes(command, bytesMax)).toBeLessThanOrEqual(bytesMax + VALUE_BYTES);
    expect(recordedBytes(command, keys.length * 2 * VALUE_BYTES)).toBe(keys.length * VALUE_BYTES);
    expect(recordedBytes(command)).toBe(keys.length * VALUE_BYTES);
  });
});
