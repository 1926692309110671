/**
 * The committed history of the keys and their lifetimes. Deadlines are computed from the commands, and not read from a node.
 * `AppliedHistory` compares all keys after each write, which would take too long with thousands of them.
 *
 * A watch delivers the revisions of this history. So the checks here, that each expired key is deleted once and before it
 * is written again, hold for watches too.
 */
import {
  limits,
  type CommandResult,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LeaseId,
  type LogAction,
  type RecordedRevision,
  type Revision,
  type TransactionOperation,
} from "@aspenjs/kv";
import { changedKey, SYSTEM_KEY_PREFIX, WRITE_LEVELS } from "@aspenjs/kv/internal";
import type { LogEntry, LogIndex, LogWriteBatch, NodeId, NodeRole, Term } from "@aspenjs/ports";
import { commandsOfEntry, decodeLogCommand } from "@aspenjs/protocol/internal";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver, KeyVersion } from "@aspenjs/simulation/internal";

/** A deadline in log time, and the command that has given it. */
export interface Deadline {
  readonly deadlineMs: number;
  readonly ttlMs: number;
  readonly index: LogIndex;
  readonly position: number;
}

/** A granted lease, or the time to live of one key. */
export interface Lifetime {
  readonly ttlMs: number;
  readonly isOwnedByKey: boolean;
  /** The first deadline and that of each renewal. */
  readonly deadlines: Deadline[];
  readonly keys: Set<string>;
  /** When the first node applied the end of its lease. */
  expiredUs?: number;
}

/** A key from one revision on. An expired key keeps its version until it is deleted. */
export interface Version extends KeyVersion {
  readonly revision: Revision;
  readonly lifetime: Lifetime | undefined;
}

/** The store after one command. */
export interface State {
  /** The number of commands up to this one. */
  readonly position: number;
  readonly index: LogIndex;
  readonly revision: Revision;
  readonly logTimeMs: number;
  /** Whether the cluster has the write level from which expired keys are absent. */
  readonly skipsExpired: boolean;
  /** When the first node applied the command. */
  readonly atUs: number;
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

export const EXPIRY_EVENTS = {
  swept: "keys deleted after their deadlines",
  replaced: "expired keys deleted by a write",
  touched: "keys touched",
  expiredBeforeRaise: "keys expired below the write level",
  expiredAcrossRaise: "keys written below the write level, and expired at it",
  leases: "granted leases expired",
  batched: "writes in batches",
} as const;

type Step = LogAction | TransactionOperation;

const decoder = new TextDecoder();
const EMPTY: State = { position: 0, index: 0, revision: 0, logTimeMs: 0, skipsExpired: false, atUs: 0 };

export function numberOf(entry: KeyValueEntry | undefined): number {
  return Number(decoder.decode(entry?.value));
}

/** Whether the key is stored in this state, but absent for all calls. */
export function hasExpired({ lifetime }: Version, { position, logTimeMs, skipsExpired }: State): boolean {
  if (!skipsExpired || lifetime?.isOwnedByKey !== true) return false;
  return (lifetime.deadlines.findLast((each) => each.position <= position)?.deadlineMs ?? Infinity) <= logTimeMs;
}

export class Lifetimes implements ClusterObserver {
  readonly name = "lifetimes";
  /** The granted leases, and those that keys have got below the write level of deadlines. */
  readonly leases = new Map<LeaseId, Lifetime>();
  readonly states: State[] = [EMPTY];
  /** The number of stored keys that have a lifetime. */
  mortalCount = 0;
  readonly #nowUs: () => number;
  readonly #count: (event: string, times: number) => void;
  readonly #versions = new Map<string, Version[]>();
  readonly #changes = new Map<Revision, readonly Version[]>();
  /** For the last revision of each command, the state that the command has met. */
  readonly #statesBefore = new Map<Revision, State>();
  readonly #writtenUs = new Map<string, number>();
  /** For each term, its leader's log time minus the simulation's time. It is constant, because no clock drifts. */
  readonly #offsetsUs = new Map<Term, number>();
  readonly #leaders = new Set<NodeId>();
  /** While a command is checked, this has the command's position and log time. */
  #state = EMPTY;
  #leaderIndex: LogIndex = 0;
  #term: Term = 0;

  constructor(nowUs: () => number, count: (event: string, times: number) => void) {
    this.#nowUs = nowUs;
    this.#count = count;
  }

  get revision(): Revision {
    return this.#state.revision;
  }

  get now(): Moment {
    const { revision, index } = this.#state;
    return { atUs: this.#nowUs(), term: this.#term, revision, index, leaderIndex: this.#leaderIndex };
  }

  /** All keys that ever existed. */
  get keys(): readonly string[] {
    return [...this.#versions.keys()];
  }

  versionsOf(key: string): readonly Version[] {
    return this.#versions.get(key) ?? [];
  }

  /** The key as it is stored at a revision, even if it has expired. */
  storedAt(key: string, revision: Revision): Version | undefined {
    const version = this.#versions.get(key)?.findLast((each) => each.revision <= revision);
    return version?.entry === undefined ? undefined : version;
  }

  versionOf(key: string, revision: Revision): KeyValueEntry | undefined {
    return this.storedAt(key, revision)?.entry;
  }

  changesAt(revision: Revision): readonly Version[] {
    return this.#changes.get(revision) ?? [];
  }

  stateAt(index: LogIndex): State {
    return this.states.findLast((state) => state.index <= index) ?? EMPTY;
  }

  /** When log time reached this value. */
  reachedUs(logTimeMs: number): number {
    let [low, high] = [0, this.states.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.states[middle]?.logTimeMs ?? Infinity) < logTimeMs) low = middle + 1;
      else high = middle;
    }
    return this.states[low]?.atUs ?? Infinity;
  }

  stateBefore(revision: Revision): State | undefined {
    return this.#statesBefore.get(revision);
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
    if (index <= this.#state.index) return;
    assert(index === this.#state.index + 1, `entry ${index} is applied, but no node has applied the one before`);
    this.#state = { ...this.#state, index, atUs: this.#nowUs() };
    this.#term = term;
    if (payload.kind !== "command" || result === undefined) return;
    const commands = Array.from(commandsOfEntry(payload.command), (bytes) => decodeLogCommand(bytes));
    const page = machine.changesFrom(this.revision + 1, Infinity);
    assert(page.kind === "changes", "the history has the changes of the last entry");
    // A command is stamped before it is written, so each gives a lower bound of the offset, and the best is kept.
    const writtenUs = this.#writtenUs.get(`${term}.${index}`) ?? this.#nowUs();
    if (result.kind === "batch") this.#count(EXPIRY_EVENTS.batched, commands.length);
    for (const [place, { action, logTimeMs: stampMs }] of commands.entries()) {
      const logTimeMs = Math.max(this.#state.logTimeMs, stampMs);
      this.#state = { ...this.#state, position: this.states.length, logTimeMs };
      this.#offsetsUs.set(term, Math.max(this.#offsetsUs.get(term) ?? -Infinity, stampMs * 1_000 - writtenUs - 1));
      this.#apply(action, result.kind === "batch" ? result.results[place] : result, page.revisions);
      this.states.push(this.#state);
    }
    assert(this.revision === machine.revision, `no command of entry ${index} has made revision ${machine.revision}`);
  }

  #apply(action: LogAction, outcome: CommandResult | undefined, revisions: readonly RecordedRevision[]): void {
    const upTo = (last: Revision) => revisions.filter(({ revision }) => revision > this.revision && revision <= last);
    if (action.kind === "raiseWriteLevel" && action.level >= WRITE_LEVELS.deadlines) {
      this.#state = { ...this.#state, skipsExpired: true };
    }
    if (outcome?.kind === "leasesTouched") {
      const leases = outcome.leaseIds.map((leaseId) => this.#known(leaseId));
      if (action.kind === "renewLeases") for (const lease of leases) this.#renew(lease);
      if (action.kind === "expireLeases") this.#expire(leases, upTo(outcome.revision)[0]);
      if (action.kind === "expireKeys") {
        for (const made of upTo(outcome.revision)) this.#deleteExpired(made, EXPIRY_EVENTS.swept);
      }
    }
    if (outcome?.kind !== "written") return;
    const { result } = outcome;
    if (result.kind === "leaseGrant" && !this.leases.has(result.leaseId)) {
      this.leases.set(result.leaseId, this.#begin(result.ttlMs, false));
    }
    const earlier = upTo(result.revision);
    const own = earlier.pop();
    if (own === undefined) return;
    this.#statesBefore.set(own.revision, { ...this.#state, position: this.#state.position - 1 });
    for (const made of earlier) this.#deleteExpired(made, EXPIRY_EVENTS.replaced);
    this.#write(action, own);
  }

  #write(action: LogAction, made: RecordedRevision): void {
    const steps = Map.groupBy(stepsOf(action), (step) => ("key" in step ? step.key : undefined));
    const touches = made.touches ?? [];
    for (const key of [...made.changes.map(changedKey), ...touches.map((touch) => touch.key)]) {
      const stored = this.storedAt(key, Infinity);
      const isExpired = stored !== undefined && hasExpired(stored, this.#state);
      if (isExpired) assert(false, `revision ${made.revision} changes ${key}, and no watch hears that it had expired`);
    }
    for (const { key, deadlineMs } of touches) {
      const lifetime = this.storedAt(key, Infinity)?.lifetime;
      const isAsked = steps.get(key)?.some((step) => step.kind === "touch" && step.ttlMs === lifetime?.ttlMs);
      assert(
        lifetime?.isOwnedByKey === true && isAsked === true,
        `${key} is touched by a command that does not ask so`,
      );
      assert(this.#renew(lifetime) === deadlineMs, `a touch gives ${key} the wrong deadline ${deadlineMs}`);
      this.#count(EXPIRY_EVENTS.touched, 1);
    }
    this.#record(made, (entry) => {
      const { key, expiry } = entry;
      const step = steps.get(key)?.findLast(({ kind }) => kind !== "get" && kind !== "touch");
      assert(action.kind === "setMulti" || step !== undefined, `${key} is set by a command that does not name it`);
      const lifetime = this.#lifetimeAfter(step, entry);
      const own = lifetime?.isOwnedByKey === true ? lifetime.deadlines.at(-1) : undefined;
      // Below the write level of deadlines, the history of changes has only the key's lease.
      const isRight =
        !this.#state.skipsExpired || (expiry?.deadlineMs === own?.deadlineMs && expiry?.ttlMs === own?.ttlMs);
      if (!isRight) assert(false, `${key} gets ${JSON.stringify(expiry)} instead of ${JSON.stringify(own)}`);
      return lifetime;
    });
  }

  #lifetimeAfter(step: Step | undefined, entry: KeyValueEntry): Lifetime | undefined {
    const { key, leaseId } = entry;
    const ttlMs = this.#ttlMsOf(step, entry);
    if (ttlMs === undefined) {
      const isKept = step?.kind === "add" || (step !== undefined && "keepLifetime" in step && step.keepLifetime);
      if (isKept === true) return this.storedAt(key, Infinity)?.lifetime;
      return leaseId === undefined ? undefined : this.#known(leaseId);
    }
    const lifetime = this.#begin(ttlMs, true);
    assert(this.#state.skipsExpired === (leaseId === undefined), `${key} has a lease only below the write level`);
    if (leaseId === undefined) return lifetime;
    assert(!this.leases.has(leaseId), `${key} gets no lease of its own`);
    this.leases.set(leaseId, lifetime);
    return lifetime;
  }

  #ttlMsOf(step: Step | undefined, entry: KeyValueEntry): number | undefined {
    if (step?.kind === "set" || step?.kind === "compareAndSwap") return step.ttlMs;
    if (step?.kind !== "add" || step.isDraining !== true) return undefined;
    return Math.max(limits.leaseTtlMsMin, Math.ceil(numberOf(entry) / 1_000) - this.#state.logTimeMs);
  }

  #known(leaseId: LeaseId): Lifetime {
    const lease = this.leases.get(leaseId);
    const exists = lease !== undefined && lease.expiredUs === undefined;
    assert(exists && !(lease.isOwnedByKey && this.#state.skipsExpired), `lease ${leaseId} is used, and does not exist`);
    return lease;
  }

  #begin(ttlMs: number, isOwnedByKey: boolean): Lifetime {
    const lifetime = { ttlMs, isOwnedByKey, deadlines: [], keys: new Set<string>() };
    this.#renew(lifetime);
    return lifetime;
  }

  /** @returns the new deadline */
  #renew({ ttlMs, deadlines }: Lifetime): number {
    const { logTimeMs, index, position } = this.#state;
    deadlines.push({ deadlineMs: logTimeMs + ttlMs, ttlMs, index, position });
    return logTimeMs + ttlMs;
  }

  #expire(leases: readonly Lifetime[], made: RecordedRevision | undefined): void {
    const keys = leases.flatMap((lease) => [...lease.keys]);
    for (const lease of leases) {
      const earlyMs = (lease.deadlines.at(-1)?.deadlineMs ?? Infinity) - this.#state.logTimeMs;
      if (earlyMs > 0) assert(false, `the lease of ${[...lease.keys].join()} ends ${earlyMs} ms before its deadline`);
      lease.expiredUs = this.#nowUs();
      this.#count(lease.isOwnedByKey ? EXPIRY_EVENTS.expiredBeforeRaise : EXPIRY_EVENTS.leases, 1);
    }
    const deleted = made?.changes.map((change) => (change.kind === "delete" ? change.key : "a put")) ?? [];
    assert(deleted.toSorted().join() === keys.toSorted().join(), "an expiry deletes exactly the keys of its leases");
    if (made !== undefined) this.#record(made, () => undefined);
  }

  #deleteExpired(made: RecordedRevision, event: string): void {
    for (const change of made.changes) {
      const key = changedKey(change);
      const stored = this.storedAt(key, Infinity);
      const isExpiry = change.kind === "delete" && stored !== undefined && hasExpired(stored, this.#state);
      if (!isExpiry) assert(false, `revision ${made.revision} ends ${key}, which has not expired`);
      if (stored?.entry?.leaseId !== undefined) this.#count(EXPIRY_EVENTS.expiredAcrossRaise, 1);
    }
    this.#count(event, made.changes.length);
    this.#record(made, () => undefined);
  }

  #record({ revision, changes }: RecordedRevision, lifetimeOf: (entry: KeyValueEntry) => Lifetime | undefined): void {
    assert(revision === this.revision + 1, `revision ${revision} follows revision ${this.revision}`);
    const versions = changes
      .filter((change) => !changedKey(change).startsWith(SYSTEM_KEY_PREFIX))
      .map((change): Version => {
        if (change.kind === "delete") return { key: change.key, entry: undefined, revision, lifetime: undefined };
        const lifetime = lifetimeOf(change.entry);
        const expiry = lifetime?.isOwnedByKey === true ? lifetime.deadlines.at(-1) : undefined;
        return { key: change.entry.key, entry: { ...change.entry, ...(expiry && { expiry }) }, revision, lifetime };
      });
    for (const version of versions) {
      const { key, lifetime } = version;
      if (this.storedAt(key, Infinity)?.lifetime?.keys.delete(key) === true) this.mortalCount -= 1;
      if (lifetime?.keys.add(key) !== undefined) this.mortalCount += 1;
      this.#versions.getOrInsert(key, []).push(version);
    }
    this.#changes.set(revision, versions);
    this.#state = { ...this.#state, revision };
  }
}

function stepsOf(step: Step): readonly Step[] {
  return step.kind === "transaction" ? [...step.success, ...step.failure].flatMap(stepsOf) : [step];
}
