import type {
  KeyValueEntry,
  KeyValuePair,
  ReadLabel,
  Revision,
  TransactionCommand,
  TransactionOperation,
  TransactionResult,
  WriteCommand,
  WriteResult,
} from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { fellBack, type Answer, type Call, type RecordedCall } from "../../observation/client-events.ts";
import { latin1 } from "../latin1.ts";
import { hasLifetimeOf, type AppliedHistory } from "../state/applied-history.ts";

interface KnownRevision {
  readonly sinceUs: number;
  readonly revision: Revision;
}

interface AnsweredRead {
  readonly call: Exclude<Call, { readonly kind: "write" }>;
  readonly answer: Exclude<Answer, { readonly kind: "write" }>;
  readonly hasFallenBack: boolean;
  /** The latest revision that any client knew when the read started. */
  readonly before: Revision;
  /** The client and the time of the read, for failure messages. */
  readonly who: string;
}

/** What an answer says about a key at a revision. */
interface ReportedEntry {
  readonly key: string;
  readonly entry: KeyValueEntry | undefined;
  readonly at: Revision;
}

/**
 * Checks that every answer to a client agrees with the history of applied entries. Acknowledged writes are in that
 * history. A read returns the values of the revision that its answer names. Unless a read allows stale data, it is not
 * older than any answer given before it started.
 */
export class Answers implements ClusterObserver {
  readonly name = "answers";
  readonly #history: AppliedHistory;
  /** The latest revision that any client knew, over time. */
  readonly #known: KnownRevision[] = [];
  readonly #refused: { readonly lane: string; readonly command: WriteCommand }[] = [];
  /** Reads whose check is postponed, because they saw a log entry that the history does not have yet. */
  #unchecked: AnsweredRead[] = [];
  readCount = 0;
  /** The number of reads that asked for fresh data and fell back to stale data. */
  fallbackCount = 0;
  queryCount = 0;

  constructor(history: AppliedHistory) {
    this.#history = history;
  }

  /**
   * A node may apply an entry, die before it reports that here, and answer stale reads from its disk after its restart.
   * Such a read is checked when another node has applied the entry.
   */
  onCall({ call, outcome, startedUs, endedUs, lane }: RecordedCall): void {
    if (outcome.kind === "refused" && call.kind === "write") this.#refused.push({ lane, command: call.command });
    if (outcome.kind !== "answered") return;
    const { answer } = outcome;
    const { revision } = answer.result;
    const who = `${lane}, ${startedUs} to ${endedUs} us`;
    const before = this.revisionKnownBefore(startedUs);
    if (answer.kind === "write" && call.kind === "write") {
      this.#checkWrite(call.command, answer.result, before, who);
    } else if (answer.kind !== "write" && call.kind !== "write") {
      this.#unchecked.push({ call, answer, hasFallenBack: fellBack({ call, outcome }), before, who });
      this.#checkPending();
    }
    // A stale answer does not oblige later reads to be as new.
    const isBinding = answer.kind === "write" || answer.result.consistency !== "stale";
    if (isBinding && revision > (this.#known.at(-1)?.revision ?? 0)) this.#known.push({ sinceUs: endedUs, revision });
  }

  /** Asserts, at the end of the run, that no read is left that saw a log entry which was never applied. */
  assertAllChecked(): void {
    this.#checkPending();
    const [unknown] = this.#unchecked;
    const index = unknown?.answer.result.appliedIndex;
    assert(unknown === undefined, `${unknown?.who}: read the state after entry ${index}, which was never applied`);
  }

  #checkPending(): void {
    const { last } = this.#history;
    const due = this.#unchecked.filter(({ answer }) => answer.result.appliedIndex <= last);
    this.#unchecked = this.#unchecked.filter(({ answer }) => answer.result.appliedIndex > last);
    for (const read of due) this.#checkRead(read);
  }

  /** Asserts, at the end of the run, that no refused write has taken effect. */
  assertRefusedWritesAbsent(): void {
    const stored = new Set(this.#history.values.map(latin1));
    for (const { lane, command } of this.#refused) {
      for (const { key, value } of possibleValues(command)) {
        assert(!stored.has(latin1(value)), `${lane}: ${key} = ${latin1(value)} was refused, but took effect`);
      }
    }
  }

  #checkWrite(command: WriteCommand, result: WriteResult, before: Revision, who: string): void {
    const { revision } = result;
    if (result.kind === "compare" && result.outcome === "conflict") {
      assert(revision >= before, `${who}: a conflict at revision ${revision}, after revision ${before} was known`);
      if (command.kind === "compareAndSwap" || command.kind === "compareAndDelete") {
        this.#assertVersion(command.key, revision, result.actual, who);
      }
      return;
    }
    assert(revision >= before, `${who}: took effect by revision ${revision}, after revision ${before} was known`);
    for (const key of this.#deletedKeys(command, result)) this.#assertVersion(key, revision, undefined, who);
    for (const { key, entry, at } of this.#reportedEntries(command, result)) this.#assertVersion(key, at, entry, who);
    for (const { key, value } of acknowledgedValues(command, result)) {
      const stored = this.#history.versionOf(key, revision);
      assert(
        stored !== undefined && Buffer.compare(stored.value, value) === 0,
        `${who}: ${key} was acknowledged at revision ${revision}, where the history has another value`,
      );
      assert(
        stored.modRevision > before,
        `${who}: ${key} got revision ${stored.modRevision}, after revision ${before} was known`,
      );
    }
  }

  /** Keys that are absent after the command. */
  #deletedKeys(command: WriteCommand, result: WriteResult): readonly string[] {
    switch (command.kind) {
      case "delete":
      case "compareAndDelete":
        return [command.key];
      case "deleteMulti":
        return command.keys;
      case "deleteRange":
        assert(command.range.kind === "prefix", "clients delete prefixes");
        return this.#history.keysWithPrefix(command.range.prefix);
      case "transaction":
        return branchOf(command, result).flatMap((operation) => (operation.kind === "delete" ? [operation.key] : []));
      default:
        return [];
    }
  }

  /** Returns what a write's result says about keys: their previous values, and what a transaction has read. */
  #reportedEntries(command: WriteCommand, result: WriteResult): readonly ReportedEntry[] {
    const { revision } = result;
    if (command.kind === "set" && result.kind === "set" && command.returnPrevious === true) {
      return [{ key: command.key, entry: result.previous, at: revision - 1 }];
    }
    if (command.kind === "delete" && result.kind === "delete" && command.returnPrevious === true) {
      const at = result.deletedCount > 0 ? revision - 1 : revision;
      return [{ key: command.key, entry: result.previous?.[0], at }];
    }
    if (command.kind !== "transaction" || result.kind !== "transaction") return [];
    return entriesRead(branchOf(command, result), result);
  }

  #checkRead({ call, answer, hasFallenBack, before, who }: AnsweredRead): void {
    const { result } = answer;
    const expected = hasFallenBack ? "stale" : call.consistency;
    this.readCount += 1;
    if (hasFallenBack) this.fallbackCount += 1;
    if (call.kind === "scan" && call.isInSql) this.queryCount += 1;
    assert(result.consistency === expected, `${who}: expected ${expected}, got ${result.consistency}`);
    this.#assertLabel(result, who);
    const isBehind = result.consistency !== "stale" && result.revision < before;
    assert(!isBehind, `${who}: read at revision ${result.revision}, after revision ${before} was known`);
    if (answer.kind === "scan") {
      for (const entry of answer.result.entries) this.#assertVersion(entry.key, result.revision, entry, who);
    }
    if (answer.kind === "get" && call.kind === "get") {
      this.#assertVersion(call.key, result.revision, answer.result.entry, who);
    }
    if (answer.kind === "getMulti" && call.kind === "getMulti") {
      for (const [position, key] of call.keys.entries()) {
        this.#assertVersion(key, result.revision, answer.result.entries[position], who);
      }
    }
  }

  /**
   * Asserts that a reported entry equals that of the history at the revision. Keys that a scan omits are not noticed
   * here, but by the linearizability checker, which knows the scanned range.
   */
  #assertVersion(key: string, revision: Revision, reported: KeyValueEntry | undefined, who: string): void {
    const stored = this.#history.versionOf(key, revision);
    assert(
      changeText(stored) === changeText(reported) && hasLifetimeOf(stored, reported),
      `${who}: ${key} was ${textOf(reported)} at revision ${revision}; in the history it is ${textOf(stored)}`,
    );
  }

  #assertLabel({ appliedIndex, revision }: ReadLabel, who: string): void {
    const applied = this.#history.at(appliedIndex)?.revision ?? 0;
    assert(
      applied === revision,
      `${who}: entry ${appliedIndex} is labelled with revision ${revision}, but has ${applied}`,
    );
  }

  /** The latest revision that any client knew before this time. */
  revisionKnownBefore(startedUs: number): Revision {
    return this.#known.findLast(({ sinceUs }) => sinceUs < startedUs)?.revision ?? 0;
  }
}

function branchOf(command: TransactionCommand, result: WriteResult): readonly TransactionOperation[] {
  return result.kind === "transaction" && result.succeeded ? command.success : command.failure;
}

/**
 * Returns what a transaction has read, each with the revision to compare it with. That is the revision before the
 * transaction, or the transaction's own if an earlier step of it has changed the key.
 */
function entriesRead(
  branch: readonly TransactionOperation[],
  { results, revision }: TransactionResult,
): readonly ReportedEntry[] {
  const hasChanged = results.some((item) => item.kind === "set" || (item.kind === "delete" && item.deletedCount > 0));
  const before = hasChanged ? revision - 1 : revision;
  const changed = new Set<string>();
  const reported: ReportedEntry[] = [];
  for (const [position, operation] of branch.entries()) {
    const item = results[position];
    if (operation.kind === "get" && operation.onlyTtl !== true && item?.kind === "get") {
      reported.push({ key: operation.key, entry: item.entry, at: changed.has(operation.key) ? revision : before });
    }
    if (operation.kind === "set" || operation.kind === "delete") changed.add(operation.key);
  }
  return reported;
}

/** Returns the values that a command may write. For a transaction, these are the values of both branches. */
function possibleValues(command: WriteCommand): readonly KeyValuePair[] {
  switch (command.kind) {
    case "set":
    case "compareAndSwap":
      return [command];
    case "setMulti":
      return command.pairs;
    case "transaction":
      return [...command.success, ...command.failure].filter((operation) => operation.kind === "set");
    default:
      return [];
  }
}

function acknowledgedValues(command: WriteCommand, result: WriteResult): readonly KeyValuePair[] {
  if (command.kind !== "transaction" || result.kind !== "transaction") return possibleValues(command);
  return branchOf(command, result).filter((operation) => operation.kind === "set");
}

function textOf(entry: KeyValueEntry | undefined): string {
  const lease = entry?.leaseId === undefined ? "" : `, of lease ${entry.leaseId}`;
  return changeText(entry) + lease + (entry?.expiry === undefined ? "" : `, for ${entry.expiry.ttlMs} ms`);
}

function changeText(entry: KeyValueEntry | undefined): string {
  if (entry === undefined) return "absent";
  const { value, createRevision, modRevision, version } = entry;
  return `${latin1(value)} of revision ${modRevision}, version ${version} since ${createRevision}`;
}
