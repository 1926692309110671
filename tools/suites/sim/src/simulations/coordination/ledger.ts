import type { TransactionCommand, KeyValueEntry, KeyValueStateMachine, LeaseId, Revision } from "@aspenjs/kv";
import type { LogEntry, NodeId } from "@aspenjs/ports";
import type { AppliedCommand, AppliedHistory, ClusterObserver } from "@aspenjs/simulation/internal";

/** What one revision did to a key. `undefined`: the key is absent. */
export interface Change {
  readonly key: string;
  readonly before: KeyValueEntry | undefined;
  readonly after: KeyValueEntry | undefined;
}

interface LedgerListener {
  onCommit(changes: readonly Change[]): void;
  onFailedTransaction(command: TransactionCommand): void;
}

const LEASES_MAX = 1_000;
const decoder = new TextDecoder();

export function textOf(entry: KeyValueEntry | undefined): string {
  return decoder.decode(entry?.value);
}

/**
 * The committed state of the cluster, which no client can be ahead of. The models compare answers with it. It reads
 * from `AppliedHistory`, so it must come after that in the list of observers.
 */
export class Ledger implements ClusterObserver {
  readonly name = "ledger";
  readonly history: AppliedHistory;
  readonly entries = new Map<string, KeyValueEntry>();
  leaseIds: readonly LeaseId[] = [];
  logTimeMs = 0;
  /** The latest revision. While the listener is called for one write of a batch, this is the revision of that write. */
  revision: Revision = 0;
  readonly #listener: LedgerListener;
  #index = 0;

  constructor(history: AppliedHistory, listener: LedgerListener) {
    this.history = history;
    this.#listener = listener;
  }

  /** The keys with the prefix at a revision, in order. */
  under(prefix: string, revision = this.revision): KeyValueEntry[] {
    const keys = this.history.keysWithPrefix(prefix).toSorted();
    return keys.flatMap((key) => this.history.versionOf(key, revision) ?? []);
  }

  /** Whether the condition held at some revision from `first` until now. */
  heldSince(first: Revision, isTrue: (revision: Revision) => boolean): boolean {
    for (let revision = this.revision; revision >= first; revision -= 1) if (isTrue(revision)) return true;
    return false;
  }

  onApplied(_nodeId: NodeId, { index }: LogEntry, _result: unknown, machine: KeyValueStateMachine): void {
    const applied = this.history.at(index);
    if (index <= this.#index || applied === undefined) return;
    this.#index = index;
    // The leases are read once per entry, not per write, because the models ask only about explicitly granted leases,
    // which no batch begins or ends.
    this.leaseIds = machine.leases(0, LEASES_MAX).map(({ leaseId }) => leaseId);
    for (const command of applied.commands) this.#onCommand(command);
  }

  #onCommand({ command: { logTimeMs, action }, outcome, revisionBefore, revision }: AppliedCommand): void {
    this.logTimeMs = Math.max(this.logTimeMs, logTimeMs);
    this.revision = revision;
    const isFailed = outcome.kind === "written" && outcome.result.kind === "transaction" && !outcome.result.succeeded;
    if (isFailed && action.kind === "transaction") this.#listener.onFailedTransaction(action);
    // A write that replaces expired keys takes a further revision, which deletes them.
    for (let next = revisionBefore + 1; next <= revision; next += 1) this.#onRevision(next);
  }

  #onRevision(revision: Revision): void {
    this.revision = revision;
    const changes = this.history
      .changesAt(revision)
      .map(({ key, entry }) => ({ key, before: this.entries.get(key), after: entry }));
    for (const { key, after } of changes) {
      if (after === undefined) this.entries.delete(key);
      else this.entries.set(key, after);
    }
    this.#listener.onCommit(changes);
  }
}
