import type { KeyValueEntry, TransactionOperation } from "@aspenjs/kv";
import { MemoryTable } from "@aspenjs/kv-rules";
import { describe, expect, test } from "vitest";
import { ReplicaState } from "./replica-state.ts";
import { boundSet, plainSet, prefixOf, rangeDeletion, transactionOf } from "./testing/commands.ts";

/** Applies transactions that change a key more than once. The gate refuses them; the state must stay correct anyway. */
class Subject {
  readonly table = new MemoryTable();
  readonly state = new ReplicaState();

  run(...operations: readonly TransactionOperation[]): void {
    const command = { logTimeMs: 1_000, action: transactionOf(...operations) };
    const index = this.state.lastApplied.index + 1;
    this.state.apply({ term: 1, index, payload: { kind: "command", command, digest: 0 } }, this.table);
  }

  entry(key: string): KeyValueEntry {
    const entry = this.table.get(key);
    if (entry === undefined) throw new Error(`${key} does not exist`);
    return entry;
  }

  changesAt(revision: number): unknown {
    const page = this.state.history.changesFrom(revision, 0);
    return page.kind === "changes" ? page.revisions[0]?.changes : page;
  }
}

describe("MH2: a key that one command changes several times", () => {
  test("is one change, from the entry before the command to the entry after it", () => {
    const subject = new Subject();
    subject.run(plainSet("k", "old"));
    const old = subject.entry("k");
    subject.run(plainSet("k", "between"), plainSet("k", "last"));
    expect(subject.changesAt(2)).toEqual([{ kind: "put", entry: subject.entry("k"), previous: old }]);
    const last = subject.entry("k");
    subject.run(rangeDeletion(prefixOf("k")), plainSet("k", "again"));
    expect(subject.entry("k")).toMatchObject({ createRevision: 3, version: 1 });
    expect(subject.changesAt(3)).toEqual([{ kind: "put", entry: subject.entry("k"), previous: last }]);
    const again = subject.entry("k");
    subject.run(plainSet("k"), plainSet("j"), rangeDeletion(prefixOf("k")));
    expect(subject.changesAt(4)).toEqual([
      { kind: "put", entry: subject.entry("j") },
      { kind: "delete", key: "k", previous: again },
    ]);
  });

  test("is not a change when the command creates and deletes it, although the revision grows", () => {
    const subject = new Subject();
    subject.run(plainSet("k"), { kind: "delete", key: "k" });
    expect([subject.state.revision, subject.state.history.firstRevision]).toEqual([1, 1]);
    expect(subject.changesAt(1)).toEqual([]);
  });

  test("MH3: leaves no trace when the command is refused", () => {
    const subject = new Subject();
    subject.run(plainSet("k"), plainSet("k"), boundSet("k", 99));
    expect([subject.state.revision, subject.state.history.lastRevision]).toEqual([0, 0]);
  });
});
