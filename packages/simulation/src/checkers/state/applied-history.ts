import {
  compareKeys,
  limits,
  type CommandResult,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type Revision,
  type ScanQuery,
} from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";
import type { LogCommand } from "@aspenjs/protocol";
import { decodeLogCommand } from "@aspenjs/protocol/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";

/** A log entry with its result on the first node that applied it. */
export interface AppliedEntry {
  readonly index: LogIndex;
  readonly command: LogCommand | undefined;
  readonly outcome: CommandResult | undefined;
  readonly revisionBefore: Revision;
  readonly revision: Revision;
}

/** A key after a change. */
export interface KeyVersion {
  readonly key: string;
  /** `undefined`: the key was deleted. */
  readonly entry: KeyValueEntry | undefined;
}

interface Version {
  readonly revision: Revision;
  /** `undefined`: the key was deleted. */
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
 * All applied entries in log order, and all versions of all keys, as the first node that applied an entry had them.
 * Other checkers compare with it; it checks nothing itself.
 */
export class AppliedHistory implements ClusterObserver {
  readonly name = "applied-history";
  readonly #entries: AppliedEntry[] = [];
  readonly #versions = new Map<string, Version[]>();
  readonly #changes = new Map<Revision, KeyVersion[]>();
  #present: ReadonlySet<string> = new Set();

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

  /** In key order. */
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
    const command = entry.payload.kind === "command" ? decodeLogCommand(entry.payload.command) : undefined;
    const revisionBefore = this.#entries.at(-1)?.revision ?? 0;
    const { revision } = machine;
    this.#entries.push({
      index: entry.index,
      command,
      outcome: result,
      revisionBefore,
      revision,
    });
    if (command === undefined || revision === revisionBefore) return;
    this.#noteChanges(revision, machine);
  }

  /** The keys that a command changed have its revision, or are gone. */
  #noteChanges(revision: Revision, machine: KeyValueStateMachine): void {
    const { entries } = machine.scan(EVERYTHING);
    const present = new Set(entries.map(({ key }) => key));
    for (const key of this.#present) if (!present.has(key)) this.#noteVersion(key, { revision, entry: undefined });
    for (const { key, modRevision } of entries) {
      if (modRevision === revision) this.#noteVersion(key, { revision, entry: machine.get(key) });
    }
    this.#present = present;
    this.#changes.get(revision)?.sort((left, right) => compareKeys(left.key, right.key));
  }

  #noteVersion(key: string, version: Version): void {
    const versions = this.#versions.get(key) ?? [];
    versions.push(version);
    this.#versions.set(key, versions);
    const changes = this.#changes.get(version.revision) ?? [];
    changes.push({ key, entry: version.entry });
    this.#changes.set(version.revision, changes);
  }
}

export function resultText(result: CommandResult | undefined): string {
  return JSON.stringify(result, (_key, value: unknown) => {
    return value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : value;
  });
}
