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
  #stored: readonly KeyValueEntry[] = [];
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

  /** The key as it was stored at this revision, even if it had expired; `undefined` if there was none. */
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
      if (applied.revision !== applied.revisionBefore) this.#noteChanges(applied);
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

  /**
   * Records the changes of a command: the keys that now have its revision as their `modRevision`, and those that are gone.
   * A write that replaces expired keys must first delete them, in a revision of their own.
   */
  #noteChanges({ command: { action }, revisionBefore, revision }: AppliedCommand): void {
    const { entries } = this.#shadow;
    const after = new Map(entries.map((entry) => [entry.key, entry]));
    const changed = this.#stored.filter(({ key, modRevision }) => after.get(key)?.modRevision !== modRevision);
    const expired = changed.filter((entry) => this.#shadow.hasExpired(entry));
    const replaced = new Set(action.kind === "expireKeys" ? [] : expired.map(({ key }) => key));
    assert(action.kind !== "expireKeys" || expired.length === changed.length, `revision ${revision} ends a key early`);
    assert(
      revision === revisionBefore + (replaced.size > 0 ? 2 : 1),
      `a command that replaces ${replaced.size} expired keys leads from revision ${revisionBefore} to ${revision}`,
    );
    for (const { key } of changed) {
      if (replaced.has(key)) this.#noteVersion(key, { revision: revision - 1, entry: undefined });
      else if (!after.has(key)) this.#noteVersion(key, { revision, entry: undefined });
    }
    for (const entry of entries) if (entry.modRevision === revision) this.#noteVersion(entry.key, { revision, entry });
    this.#stored = entries;
    this.#changes.get(revision)?.sort((left, right) => compareKeys(left.key, right.key));
  }

  #assertKeys(index: LogIndex, revisionBefore: Revision, machine: KeyValueStateMachine): void {
    const expected = this.#shadow.entries.filter((entry) => !this.#shadow.hasExpired(entry)).slice(0, EVERYTHING.limit);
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
  const fields = ["createRevision", "modRevision", "version"] as const;
  if (actual === undefined || Buffer.compare(actual.value, expected.value) !== 0) return false;
  const isSameLifetime = isDeepStrictEqual(actual.expiry, expected.expiry) && hasLifetimeOf(expected, actual);
  return isSameLifetime && fields.every((field) => actual[field] === expected[field]);
}

/**
 * Whether a reported entry has the lease or the time to live of a stored one. A key that got its time to live below the
 * write level of deadlines is stored with both, and is reported with the one that the level of the moment calls for.
 */
export function hasLifetimeOf(stored: KeyValueEntry | undefined, reported: KeyValueEntry | undefined): boolean {
  if (reported?.expiry !== undefined) return reported.expiry.ttlMs === stored?.expiry?.ttlMs;
  return reported?.leaseId === stored?.leaseId && (stored?.expiry === undefined || stored.leaseId !== undefined);
}

export function resultText(result: CommandResult | undefined): string {
  return JSON.stringify(result, (_key, value: unknown) => {
    return value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : value;
  });
}
