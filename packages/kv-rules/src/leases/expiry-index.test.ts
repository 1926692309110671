import { limits, type KeyValueEntry, type TransactionOperation, type WriteCommand } from "@aspenjs/kv";
import { expect, test } from "vitest";
import type { ChangeContext } from "../commands/key-changes.ts";
import { raiseWriteLevel } from "../commands/raise-write-level.ts";
import { applyWrite, type WriteOutcome } from "../commands/write-interpreter.ts";
import { MemoryTable } from "../keys/memory-table.ts";
import { AllLeases } from "./all-leases.ts";
import { ExpiryAudit } from "./expiry-audit.ts";
import { applyLeaseAction } from "./lease-actions.ts";
import { LeaseTable } from "./lease-table.ts";

const value = new Uint8Array();

class Subject {
  readonly table = new MemoryTable();
  readonly granted: LeaseTable;
  readonly leases: AllLeases;
  readonly changedKeys: string[] = [];
  revision = 0;
  index = 0;
  logTimeMs = 0;

  constructor(grantedCount = 0) {
    const lease = (_: unknown, at: number) => ({ leaseId: at + 1, ttlMs: 100, deadlineMs: 1e9, isOwnedByKey: false });
    this.granted = new LeaseTable({ leases: Array.from({ length: grantedCount }, lease), extendedAtMs: 0 });
    this.leases = new AllLeases(this.granted, this.table);
    raiseWriteLevel(2, this.table);
  }

  get context(): ChangeContext {
    const record: ChangeContext["history"]["record"] = (revision, _, changes) => {
      this.revision = revision;
      this.changedKeys.push(...changes.map((change) => (change.kind === "put" ? change.entry.key : change.key)));
    };
    this.index += 1;
    const { table, revision, index, logTimeMs } = this;
    return { table, leases: this.granted, history: { record }, revision, index, logTimeMs };
  }

  write(command: WriteCommand): WriteOutcome {
    return applyWrite(command, this.context);
  }

  run(...success: TransactionOperation[]): WriteOutcome {
    return this.write({ kind: "transaction", compares: [], success, failure: [] });
  }

  problem(entries: readonly KeyValueEntry[] = this.table.heldEntries()): string | undefined {
    const audit = new ExpiryAudit((leaseId) => this.granted.find(leaseId) !== undefined);
    for (const entry of entries) audit.note(entry);
    return audit.problem;
  }
}

function timed(key: string, ttlMs: number) {
  return { kind: "set", key, value, ttlMs } as const;
}

test("keys with a time to live need no room among the leases", () => {
  const subject = new Subject(limits.leasesMax);
  expect(subject.write({ kind: "leaseGrant", ttlMs: 100 })).toEqual({ kind: "refused", reason: "tooManyLeases" });
  expect(subject.write(timed("a", 500)).kind).toBe("written");
  expect(subject.leases.dueBy(500, 9)).toEqual([limits.leasesMax + 1]);
});

test("AX2: the index takes no revision, and is not in the history", () => {
  const subject = new Subject();
  subject.write(timed("a", 500));
  subject.logTimeMs = 400;
  applyLeaseAction({ kind: "renewLeases", leaseIds: [1] }, subject.context);
  expect([subject.revision, subject.leases.dueBy(899, 9), subject.leases.dueBy(900, 9)]).toEqual([1, [], [1]]);
  subject.logTimeMs = 900;
  applyLeaseAction({ kind: "expireLeases", leaseIds: [1] }, subject.context);
  expect([subject.revision, subject.changedKeys, subject.table.heldEntries().length]).toEqual([2, ["a", "a"], 2]);
});

test("finds a deadline that is earlier than all that it has seen", () => {
  const subject = new Subject();
  expect(subject.leases.dueBy(Infinity, 9)).toEqual([]);
  subject.write(timed("late", 9_000));
  expect(subject.leases.dueBy(1_000, 9)).toEqual([]);
  subject.write(timed("early", 1_000));
  expect([subject.leases.dueBy(1_000, 9), subject.leases.dueBy(Infinity, 1)]).toEqual([[2], [2]]);
});

test("a number is never given twice, and cannot be granted while a key has it", () => {
  const subject = new Subject();
  subject.run(timed("a", 100), timed("b", 100), timed("c", 100));
  subject.write({ kind: "delete", key: "c" });
  expect(subject.write({ kind: "leaseGrant", ttlMs: 100 })).toMatchObject({ result: { leaseId: 4 } });
  expect(subject.write({ kind: "leaseGrant", ttlMs: 100, leaseId: 2 })).toMatchObject({ reason: "leaseExists" });
});

test("a moved key keeps its deadline, and a refused transaction restores the index", () => {
  const subject = new Subject();
  subject.run(timed("from/a", 100), timed("b", 200));
  const before = subject.table.heldEntries();
  const move = { kind: "move", from: "from/", to: "to/", limit: 1 } as const;
  const refused = subject.run(move, timed("b", 300), timed("c", 400), { kind: "set", key: "d", value, leaseId: 99 });
  expect([refused.kind, subject.table.heldEntries()]).toEqual(["refused", before]);
  subject.run(move);
  subject.logTimeMs = 100;
  applyLeaseAction({ kind: "expireLeases", leaseIds: subject.leases.dueBy(100, 9) }, subject.context);
  expect([subject.changedKeys.at(-1), subject.table.get("to/a"), subject.problem()]).toEqual([
    "to/a",
    undefined,
    undefined,
  ]);
});

test("finds each of many leases when it is due, across blocks", () => {
  const subject = new Subject();
  const ttlOf = (leaseId: number): number => 100 + ((leaseId * 37) % 100);
  const leaseIds = Array.from({ length: 100 }, (_, at) => at + 1);
  subject.run(...leaseIds.map((leaseId) => timed(`k${leaseId}`, ttlOf(leaseId))));
  expect(subject.leases.page(31, 40).map(({ leaseId }) => leaseId)).toEqual(leaseIds.slice(31, 71));
  for (subject.logTimeMs = 100; subject.logTimeMs < 200; subject.logTimeMs += 1) {
    const due = subject.leases.dueBy(subject.logTimeMs, 9);
    expect([due.map(ttlOf), subject.problem()]).toEqual([[subject.logTimeMs], undefined]);
    applyLeaseAction({ kind: "expireLeases", leaseIds: due }, subject.context);
  }
});

test("AX1: the audit notices each missing entry", () => {
  const subject = new Subject();
  subject.run(timed("a", 100), timed("b", 200));
  const entries = subject.table.heldEntries().filter(({ key }) => !key.endsWith("write-level"));
  expect([entries.length, subject.problem(entries)]).toEqual([5, undefined]);
  for (const missing of entries) expect(subject.problem(entries.filter((entry) => entry !== missing))).toBeDefined();
});
