/**
 * The committed history of the keys and their leases. Deadlines are computed from the commands, and not read from a node.
 * `AppliedHistory` compares all keys after each write, which would take too long with thousands of them.
 */
import {
  limits,
  type CommandResult,
  type KeyChange,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LeaseId,
  type LogAction,
  type Revision,
  type TransactionOperation,
} from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { LogEntry, LogIndex, LogWriteBatch, NodeId, NodeRole, Term } from "@aspenjs/ports";
import { commandsOfEntry, decodeLogCommand } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver, KeyVersion } from "@aspenjs/simulation/internal";

/** A granted lease, or the time to live of one key. */
export interface Lifetime {
  readonly ttlMs: number;
  readonly isOwnedByKey: boolean;
  /** The first deadline and that of each renewal, in log time, each with the entry that has given it. */
  readonly deadlines: { readonly deadlineMs: number; readonly index: LogIndex }[];
  readonly keys: Set<string>;
  /** When the first node applied its expiry. */
  expiredUs?: number;
}

/** What has been committed at one moment of the simulation's own time. */
export interface Moment {
  readonly atUs: number;
  readonly term: Term;
  readonly revision: Revision;
  readonly index: LogIndex;
  /** The last entry that a leader has applied. No later write has been answered. */
  readonly leaderIndex: LogIndex;
}

type Step = LogAction | TransactionOperation;

const decoder = new TextDecoder();

export function numberOf(entry: KeyValueEntry | undefined): number {
  return Number(decoder.decode(entry?.value));
}

export class Lifetimes implements ClusterObserver {
  readonly name = "lifetimes";
  readonly leases = new Map<LeaseId, Lifetime>();
  revision: Revision = 0;
  /** The number of keys that exist and have a lease. */
  mortalCount = 0;
  readonly #nowUs: () => number;
  readonly #count: (event: string, times: number) => void;
  readonly #versions = new Map<string, (KeyVersion & { readonly revision: Revision })[]>();
  readonly #changes = new Map<Revision, readonly KeyVersion[]>();
  readonly #writtenUs = new Map<string, number>();
  /** For each term, its leader's log time minus the simulation's time. It is constant, because no clock drifts. */
  readonly #offsetsUs = new Map<Term, number>();
  readonly #leaders = new Set<NodeId>();
  #index: LogIndex = 0;
  #leaderIndex: LogIndex = 0;
  #term: Term = 0;
  #logTimeMs = 0;

  constructor(nowUs: () => number, count: (event: string, times: number) => void) {
    this.#nowUs = nowUs;
    this.#count = count;
  }

  get now(): Moment {
    const { revision } = this;
    return { atUs: this.#nowUs(), term: this.#term, revision, index: this.#index, leaderIndex: this.#leaderIndex };
  }

  /** All keys that ever existed. */
  get keys(): readonly string[] {
    return [...this.#versions.keys()];
  }

  versionOf(key: string, revision: Revision): KeyValueEntry | undefined {
    return this.#versions.get(key)?.findLast((version) => version.revision <= revision)?.entry;
  }

  /** What the key was at the first revision, and what it became up to the last. */
  versionsBetween(key: string, first: Revision, last: Revision): readonly (KeyValueEntry | undefined)[] {
    const later = this.#versions.get(key)?.filter(({ revision }) => revision > first && revision <= last) ?? [];
    return [this.versionOf(key, first), ...later.map(({ entry }) => entry)];
  }

  changesAt(revision: Revision): readonly KeyVersion[] {
    return this.#changes.get(revision) ?? [];
  }

  leaseOf(entry: KeyValueEntry | undefined): Lifetime | undefined {
    return entry?.leaseId === undefined ? undefined : this.leases.get(entry.leaseId);
  }

  /**
   * The log time at which a call began, by the slowest of the leaders that may have served it. A leader that was elected
   * during the call counts back from its own stamps, so downtime counts exactly as far as that leader has counted it.
   */
  logTimeMsAt(start: Moment, end: Moment): number {
    const offsetsUs = [...this.#offsetsUs].flatMap(([term, us]) => (term >= start.term && term <= end.term ? us : []));
    return offsetsUs.length === 0 ? -Infinity : Math.floor((start.atUs + Math.min(...offsetsUs)) / 1_000);
  }

  onStarted(nodeId: NodeId): void {
    this.#leaders.delete(nodeId);
  }

  onRole(nodeId: NodeId, role: NodeRole): void {
    if (role === "leader") this.#leaders.add(nodeId);
    else this.#leaders.delete(nodeId);
  }

  onLogWrite(_nodeId: NodeId, { entries }: LogWriteBatch): void {
    for (const { term, index } of entries) {
      if (!this.#writtenUs.has(`${term}.${index}`)) this.#writtenUs.set(`${term}.${index}`, this.#nowUs());
    }
  }

  onApplied(nodeId: NodeId, entry: LogEntry, result: CommandResult | undefined, machine: KeyValueStateMachine): void {
    const { term, index, payload } = entry;
    if (this.#leaders.has(nodeId)) this.#leaderIndex = Math.max(this.#leaderIndex, index);
    if (index <= this.#index) return;
    assert(index === this.#index + 1, `entry ${index} is applied, but no node has applied the one before`);
    this.#index = index;
    this.#term = term;
    if (payload.kind !== "command" || result === undefined) return;
    const commands = Array.from(commandsOfEntry(payload.command), (bytes) => decodeLogCommand(bytes));
    const page = machine.changesFrom(this.revision + 1, Infinity);
    assert(page.kind === "changes", "the history has the changes of the last entry");
    const changes = new Map(page.revisions.map((each) => [each.revision, each.changes]));
    // A command is stamped before it is written, so each gives a lower bound of the offset, and the best is kept.
    const writtenUs = this.#writtenUs.get(`${term}.${index}`) ?? this.#nowUs();
    if (result.kind === "batch") this.#count("writes in batches", commands.length);
    for (const [position, { action, logTimeMs }] of commands.entries()) {
      this.#logTimeMs = Math.max(this.#logTimeMs, logTimeMs);
      this.#offsetsUs.set(term, Math.max(this.#offsetsUs.get(term) ?? -Infinity, logTimeMs * 1_000 - writtenUs - 1));
      this.#apply(action, result.kind === "batch" ? result.results[position] : result, changes);
    }
    assert(this.revision === machine.revision, `no command of entry ${index} has made revision ${machine.revision}`);
  }

  #apply(action: LogAction, outcome: CommandResult | undefined, changes: ReadonlyMap<Revision, readonly KeyChange[]>) {
    if (outcome?.kind === "leasesTouched") {
      const leases = outcome.leaseIds.map((leaseId) => this.#known(leaseId));
      if (action.kind === "renewLeases") for (const lease of leases) this.#renew(lease);
      if (action.kind === "expireLeases") this.#expire(leases, outcome.revision, changes.get(outcome.revision));
    }
    if (outcome?.kind !== "written") return;
    const { result } = outcome;
    if (result.kind === "leaseGrant" && !this.leases.has(result.leaseId)) this.#grant(result.leaseId, result.ttlMs);
    if (result.revision <= this.revision) return;
    const steps = new Map(stepsOf(action).flatMap((step) => ("key" in step ? [[step.key, step] as const] : [])));
    const made = changes.get(result.revision) ?? [];
    for (const { entry } of made.filter((change) => change.kind === "put")) {
      const { key, leaseId } = entry;
      assert(action.kind === "setMulti" || steps.has(key), `${key} is set by a command that does not name it`);
      const ttlMs = this.#ttlMsOf(steps.get(key), entry);
      if (ttlMs === undefined) continue;
      assert(leaseId !== undefined && !this.leases.has(leaseId), `${key} gets no lease of its own`);
      this.#grant(leaseId, ttlMs, true);
    }
    this.#record(result.revision, made);
  }

  #ttlMsOf(step: Step | undefined, entry: KeyValueEntry): number | undefined {
    if (step?.kind === "set" || step?.kind === "compareAndSwap") return step.ttlMs;
    if (step?.kind !== "add" || step.isDraining !== true) return undefined;
    return Math.max(limits.leaseTtlMsMin, Math.ceil(numberOf(entry) / 1_000) - this.#logTimeMs);
  }

  #known(leaseId: LeaseId): Lifetime {
    const lease = this.leases.get(leaseId);
    assert(lease !== undefined && lease.expiredUs === undefined, `lease ${leaseId} is used, and does not exist`);
    return lease;
  }

  #grant(leaseId: LeaseId, ttlMs: number, isOwnedByKey = false): void {
    const lease = { ttlMs, isOwnedByKey, deadlines: [], keys: new Set<string>() };
    this.leases.set(leaseId, lease);
    this.#renew(lease);
  }

  #renew({ ttlMs, deadlines }: Lifetime): void {
    deadlines.push({ deadlineMs: this.#logTimeMs + ttlMs, index: this.#index });
  }

  #expire(leases: readonly Lifetime[], revision: Revision, changes: readonly KeyChange[] = []): void {
    const keys = leases.flatMap((lease) => [...lease.keys]);
    for (const lease of leases) {
      const earlyMs = (lease.deadlines.at(-1)?.deadlineMs ?? Infinity) - this.#logTimeMs;
      if (earlyMs > 0) assert(false, `the lease of ${[...lease.keys].join()} ends ${earlyMs} ms before its deadline`);
      lease.expiredUs = this.#nowUs();
      this.#count(lease.isOwnedByKey ? "keys expired" : "granted leases expired", 1);
    }
    const made = revision > this.revision ? changes : [];
    const deleted = made.map((change) => (change.kind === "delete" ? change.key : "a put"));
    assert(deleted.toSorted().join() === keys.toSorted().join(), "an expiry deletes exactly the keys of its leases");
    if (revision > this.revision) this.#record(revision, made);
  }

  #record(revision: Revision, changes: readonly KeyChange[]): void {
    assert(revision === this.revision + 1, `revision ${revision} follows revision ${this.revision}`);
    const versions = changes
      .map((change) => (change.kind === "put" ? change : { ...change, entry: undefined }))
      .map((change) => ({ key: change.kind === "put" ? change.entry.key : change.key, entry: change.entry, revision }))
      .filter(({ key }) => !key.startsWith(SYSTEM_KEY_PREFIX));
    for (const version of versions) {
      const { key, entry } = version;
      const earlier = this.#versions.get(key) ?? [];
      if (this.leaseOf(earlier.at(-1)?.entry)?.keys.delete(key) === true) this.mortalCount -= 1;
      if (entry?.leaseId !== undefined) {
        this.#known(entry.leaseId).keys.add(key);
        this.mortalCount += 1;
      }
      this.#versions.set(key, [...earlier, version]);
    }
    this.#changes.set(revision, versions);
    this.revision = revision;
  }
}

function stepsOf(step: Step): readonly Step[] {
  return step.kind === "transaction" ? [...step.success, ...step.failure].flatMap(stepsOf) : [step];
}
