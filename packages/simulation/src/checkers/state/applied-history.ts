import { isDeepStrictEqual } from "node:util";
import {
  compareKeys,
  limits,
  type CommandResult,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type Revision,
  type ScanQuery,
} from "@aspenjs/kv";
import type { LogEntry, LogIndex, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { isLogBatch } from "@aspenjs/protocol/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import { ShadowState, type AppliedCommand } from "./shadow-state.ts";

/** A log entry with its result on the first node that applied it. */
export interface AppliedEntry {
  readonly index: LogIndex;
  /** The entry's commands: several for a batch, and none for a blank or membership entry of Raft. */
  readonly commands: readonly AppliedCommand[];
  readonly outcome: CommandResult | undefined;
  readonly revision: Revision;
}

/** A key after a change. */
export interface KeyVersion {
  readonly key: string;
  /** The new entry, or `undefined` if the key was deleted. */
  readonly entry: KeyValueEntry | undefined;
}

interface Version {
  readonly revision: Revision;
  /** The new entry, or `undefined` if the key was deleted. */
  readonly entry: KeyValueEntry | undefined;
}

const EVERYTHING: ScanQuery = {
  range: { kind: "prefix", prefix: "" },
  limit: limits.scanLimitMax,
  reverse: false,
  keysOnly: true,
  after: undefined,
};

/**
 * Records all applied entries in log order, and all versions of all keys, as the reference for other checkers. It also
 * checks the first node that applies an entry: that node must get the same results and keys as a reference state
 * machine that applies one command at a time.
 */
export class AppliedHistory implements ClusterObserver {
  readonly name = "applied-history";
  readonly #entries: AppliedEntry[] = [];
  readonly #versions = new Map<string, Version[]>();
  readonly #changes = new Map<Revision, KeyVersion[]>();
  readonly #shadow: ShadowState;
  #present: ReadonlySet<string> = new Set();
  /** The number of log entries that hold a batch of writes. `batchedWriteCount` counts the writes in them. */
  batchCount = 0;
  batchedWriteCount = 0;

  /** @param sessionIdleMsMax how long an unused client session lasts, which must equal the nodes' setting */
  constructor(sessionIdleMsMax: number) {
    this.#shadow = new ShadowState(sessionIdleMsMax);
  }

  get last(): LogIndex {
    return this.#entries.length;
  }

  /** The revision after the last entry. */
  get revision(): Revision {
    return this.#entries.at(-1)?.revision ?? 0;
  }

  at(index: LogIndex): AppliedEntry | undefined {
    return this.#entries[index - 1];
  }

  /** The key at this revision; `undefined` if it was absent. */
  versionOf(key: string, revision: Revision): KeyValueEntry | undefined {
    return this.#versions.get(key)?.findLast((version) => version.revision <= revision)?.entry;
  }

  /** Returns the keys that this revision changed, in key order. */
  changesAt(revision: Revision): readonly KeyVersion[] {
    return this.#changes.get(revision) ?? [];
  }

  /** All keys with this prefix that ever existed. */
  keysWithPrefix(prefix: string): readonly string[] {
    return [...this.#versions.keys()].filter((key) => key.startsWith(prefix));
  }

  /** All values that were ever stored. */
  get values(): readonly Uint8Array[] {
    return [...this.#versions.values()].flat().flatMap(({ entry }) => (entry === undefined ? [] : [entry.value]));
  }

  onApplied(_nodeId: NodeId, entry: LogEntry, result: CommandResult | undefined, machine: KeyValueStateMachine): void {
    if (entry.index <= this.last) return;
    assert(
      entry.index === this.last + 1,
      `entry ${entry.index} is applied, but no node has applied entry ${this.last + 1}`,
    );
    const revisionBefore = this.revision;
    const commands: AppliedCommand[] = [];
    for (const applied of this.#shadow.apply(entry)) {
      commands.push(applied);
      if (applied.revision !== applied.revisionBefore) this.#noteChanges(applied.revision);
    }
    const { index, payload } = entry;
    const revision = commands.at(-1)?.revision ?? revisionBefore;
    this.#entries.push({ index, commands, outcome: result, revision });
    const isBatch = payload.kind === "command" && isLogBatch(payload.command);
    if (isBatch) {
      this.batchCount += 1;
      this.batchedWriteCount += commands.length;
    }
    const results = commands.map(({ outcome }) => outcome);
    const expected = isBatch ? ({ kind: "batch", results } as const) : results[0];
    if (!isDeepStrictEqual(result, expected)) {
      assert(false, `entry ${index} returned ${resultText(result)}, and one command at a time ${resultText(expected)}`);
    }
    assert(machine.revision === revision, `entry ${index} leads to revision ${machine.revision}, not ${revision}`);
    if (revision !== revisionBefore) this.#assertKeys(index, revisionBefore, machine);
  }

  /** Records the changes of a revision: the keys that now have it as their `modRevision`, and those that are gone. */
  #noteChanges(revision: Revision): void {
    const { entries } = this.#shadow;
    const present = new Set(entries.map(({ key }) => key));
    for (const key of this.#present) if (!present.has(key)) this.#noteVersion(key, { revision, entry: undefined });
    for (const entry of entries) if (entry.modRevision === revision) this.#noteVersion(entry.key, { revision, entry });
    this.#present = present;
    this.#changes.get(revision)?.sort((left, right) => compareKeys(left.key, right.key));
  }

  #assertKeys(index: LogIndex, revisionBefore: Revision, machine: KeyValueStateMachine): void {
    const expected = this.#shadow.entries.slice(0, EVERYTHING.limit);
    const { entries } = machine.scan(EVERYTHING);
    assert(entries.length === expected.length, `entry ${index} leaves ${entries.length} keys, not ${expected.length}`);
    for (const [position, entry] of expected.entries()) {
      const { key, modRevision } = entry;
      const isListed = entries[position]?.key === key && entries[position].modRevision === modRevision;
      const isSame = isListed && (modRevision <= revisionBefore || isSameEntry(machine.get(key), entry));
      assert(isSame, `after entry ${index}, ${key} is not as one command at a time leaves it`);
    }
  }

  #noteVersion(key: string, version: Version): void {
    this.#versions.getOrInsert(key, []).push(version);
    this.#changes.getOrInsert(version.revision, []).push({ key, entry: version.entry });
  }
}

function isSameEntry(actual: KeyValueEntry | undefined, expected: KeyValueEntry): boolean {
  const fields = ["createRevision", "modRevision", "version", "leaseId"] as const;
  if (actual === undefined || Buffer.compare(actual.value, expected.value) !== 0) return false;
  return fields.every((field) => actual[field] === expected[field]);
}

export function resultText(result: CommandResult | undefined): string {
  return JSON.stringify(result, (_key, value: unknown) => {
    return value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : value;
  });
}
