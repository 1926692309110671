import type { KeyChange, KeyValueEntry, WriteCommand } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import { expect, test } from "vitest";
import { writeLevelEntry } from "../commands/raise-write-level.ts";
import { applyWrite } from "../commands/write-interpreter.ts";
import { NAMES_ASCENDING } from "../keys/key-value-table.ts";
import { MemoryTable } from "../keys/memory-table.ts";
import { LeaseTable } from "../leases/lease-table.ts";
import { LiveKeys } from "./live-keys.ts";

const DEADLINE_MS = 1_000;
const value = new Uint8Array();
const timed = (key: string): KeyValueEntry => ({
  ...{ key, value, createRevision: 1, modRevision: 1, version: 1 },
  expiry: { ttlMs: 100, deadlineMs: DEADLINE_MS },
});

test("AX1: from write level 7 on, a key is absent from its deadline on, and has no lease before", () => {
  const stored = { ...timed("k"), leaseId: 5 };
  const seen = (level: number, logTimeMs: number) => {
    const keys = new LiveKeys(new MemoryTable([writeLevelEntry(level), stored]), logTimeMs);
    const bounds = { lower: "a", upper: undefined };
    return [keys.get("k"), keys.count(bounds), ...keys.entriesIn(bounds, NAMES_ASCENDING, 9)];
  };
  expect(seen(6, DEADLINE_MS)).toStrictEqual([stored, 1, stored]);
  expect(seen(7, DEADLINE_MS - 1)).toStrictEqual([timed("k"), 1, timed("k")]);
  expect(seen(7, DEADLINE_MS)).toStrictEqual([undefined, 0]);
});

test("AX2: a transaction that sets expired keys first deletes exactly those, in a revision of their own", () => {
  const command: WriteCommand = {
    kind: "transaction",
    compares: [],
    success: [
      { kind: "set", key: "b/1", value },
      { kind: "move", from: "b/", to: "a/", limit: 9 },
    ],
    failure: [{ kind: "set", key: "c", value }],
  };
  const recorded: string[] = [];
  const record = (revision: number, _logTimeMs: number, changes: readonly KeyChange[]): void =>
    void recorded.push(`${revision}: ${changes.map((change) => `${change.kind} ${changedKey(change)}`).join(", ")}`);
  const table = new MemoryTable([writeLevelEntry(7), ...["a/1", "b/1", "b/2", "c"].map(timed)]);
  const leases = new LeaseTable({ leases: [], extendedAtMs: 0 });
  applyWrite(command, { table, leases, history: { record }, revision: 1, index: 2, logTimeMs: DEADLINE_MS });
  expect(recorded).toEqual(["2: delete a/1, delete b/1", "3: put a/1"]);
  expect(
    table
      .firstDeadlines(9, DEADLINE_MS)
      .map(({ key }) => key)
      .sort(),
  ).toEqual(["b/2", "c"]);
});
