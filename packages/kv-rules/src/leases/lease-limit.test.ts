import { limits, type LeaseBinding, type TransactionOperation, type WriteCommand } from "@aspenjs/kv";
import { expect, test } from "vitest";
import { applyWrite, type WriteOutcome } from "../commands/write-interpreter.ts";
import { MemoryTable } from "../keys/memory-table.ts";
import { LeaseTable } from "./lease-table.ts";

const { leasesMax } = limits;
const ttlMs = 1_000;
const TOO_MANY = { kind: "refused", reason: "tooManyLeases" };

const set = (key: string, binding: LeaseBinding = {}) =>
  ({ kind: "set", key, value: new Uint8Array(), ...binding }) as const;
const transactionOf = (success: readonly TransactionOperation[]): WriteCommand => {
  return { kind: "transaction", compares: [], success, failure: [] };
};

/** Applies commands on a state with this many leases. */
class Subject {
  readonly table = new MemoryTable();
  readonly #leases: LeaseTable;
  #revision = 0;

  constructor(leaseCount: number) {
    const leases = Array.from({ length: leaseCount }, (_, position) => {
      return { leaseId: position + 1, ttlMs, deadlineMs: ttlMs, isOwnedByKey: false };
    });
    this.#leases = new LeaseTable({ leases, extendedAtMs: 0 });
  }

  get revision(): number {
    return this.#revision;
  }

  apply(command: WriteCommand): WriteOutcome {
    const [leases, history] = [this.#leases, { record: () => {} }];
    const context = { table: this.table, leases, history, revision: this.#revision, index: 1, logTimeMs: 0 };
    const outcome = applyWrite(command, context);
    if (outcome.kind === "written") this.#revision = outcome.result.revision;
    return outcome;
  }
}

test("with as many leases as allowed, a grant is refused until a lease ends", () => {
  const subject = new Subject(leasesMax - 3);
  for (const key of ["a", "b", "c"]) expect(subject.apply(set(key, { ttlMs })).kind).toBe("written");
  expect(subject.apply({ kind: "leaseGrant", ttlMs })).toEqual(TOO_MANY);
  expect(subject.apply(set("new", { ttlMs }))).toEqual(TOO_MANY);
  // The first set releases one lease, and the others need two.
  const exceeding = [set("a"), set("b", { ttlMs }), set("new", { ttlMs }), set("newer", { ttlMs })];
  expect(subject.apply(transactionOf(exceeding))).toEqual(TOO_MANY);
  expect([subject.revision, subject.table.get("a")?.version, subject.table.get("b")?.version]).toEqual([3, 1, 1]);
  expect(subject.apply({ kind: "leaseGrant", ttlMs, leaseId: 1 })).toMatchObject({ reason: "leaseExists" });
  // A key that replaces its own lease, and one that is bound to an existing lease, need no more leases.
  for (const command of [set("b", { ttlMs }), set("c", { leaseId: 1 }), set("new", { ttlMs })]) {
    expect(subject.apply(command).kind).toBe("written");
  }
  expect(subject.apply(set("newer", { ttlMs }))).toEqual(TOO_MANY);
  subject.apply({ kind: "leaseRevoke", leaseId: 2 });
  expect(subject.apply(set("newer", { ttlMs })).kind).toBe("written");
});
