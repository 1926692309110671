import {
  compareKeys,
  limits,
  type CallOptions,
  type GetLeaseRequest,
  type GetLeaseResult,
  type GetMultiRequest,
  type GetMultiResult,
  type GetRequest,
  type GetResult,
  type KeyValueStore,
  type LeaseId,
  type LeaseStatus,
  type ListLeasesRequest,
  type ListLeasesResult,
  type ReadLabel,
  type ScanRequest,
  type ScanResult,
  type StoredLease,
  type Watch,
  type WatchRequest,
  type WriteCommand,
  type WriteResultOf,
} from "@aspenjs/kv";
import {
  assertKnownOptions,
  assertLeaseId,
  assertLeasePosition,
  assertReadEntries,
  assertReadKeys,
  assertReadOptions,
  assertScanLimit,
  assertUserKey,
  assertWatchRequest,
  assertWriteCommand,
  encodeContinuation,
  hasDates,
  scanQuery,
  STORE_METHODS,
  withDurations,
  WRITE_LEVEL_MAX,
  writeRefusalError,
} from "@aspenjs/kv/internal";
import type { Clock } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import {
  environmentOf,
  plainEnvironment,
  publicClass,
  setEnvironment,
  tellEnvironment,
  withSpreadExpiry,
} from "@aspenjs/store-kit/internal";
import type { ChangeContext } from "../commands/key-changes.ts";
import { writeLevelEntry } from "../commands/raise-write-level.ts";
import { applyWrite } from "../commands/write-interpreter.ts";
import { expireKeys } from "../expiry/expire-keys.ts";
import { copyOf, MemoryTable } from "../keys/memory-table.ts";
import { scanTable } from "../keys/scan-page.ts";
import { applyLeaseAction } from "../leases/lease-actions.ts";
import { LeaseTable } from "../leases/lease-table.ts";
import { ExpiryTimer } from "./expiry-timer.ts";
import { MemoryHistory, MemoryWatch } from "./memory-watch.ts";

/** Gives an in-memory store a clock, so that its leases expire. */
export interface MemoryKeyValueStoreOptions {
  /** The clock of the leases. Without one, time stands still and no lease expires. */
  readonly clock?: Clock;
}

/**
 * An empty store that behaves as a cluster does to a client: the same checks, revisions, orders, pages and errors.
 * Calls take effect in the order in which they are made, so that a program under test runs the same way every time.
 * Nothing is kept when the process ends.
 *
 * Every read is linearizable, even if it asked for a weaker consistency, and says so. Leases and keys end in the order of their
 * deadlines, and watches see that without another call. The store sets a timer only while a watch waits.
 * @example
 * const store = createMemoryKeyValueStore();
 * await store.write({ kind: "set", key: "tree", value: new TextEncoder().encode("aspen") });
 */
export function createMemoryKeyValueStore(options: MemoryKeyValueStoreOptions = {}): KeyValueStore {
  assertKnownOptions(options, ["clock"], "createMemoryKeyValueStore({ clock })");
  return setEnvironment(new MemoryKeyValueStore(options), plainEnvironment(options.clock));
}

/**
 * Runs the same rules as the replicated state machine. It has no log, and only counts the entries that one would have.
 */
class MemoryKeyValueStore implements KeyValueStore {
  static {
    publicClass(STORE_METHODS, this.prototype);
  }

  readonly #table = new MemoryTable([writeLevelEntry(WRITE_LEVEL_MAX)]);
  readonly #leases = new LeaseTable({ leases: [], extendedAtMs: 0 });
  readonly #history = new MemoryHistory();
  readonly #clock: Clock | undefined;
  readonly #expiry: ExpiryTimer;
  #nowMs = 0;
  #appliedIndex = 0;

  constructor({ clock }: MemoryKeyValueStoreOptions) {
    this.#clock = clock;
    this.#expiry = new ExpiryTimer(clock, () => this.#catchUp());
  }

  async write<Command extends WriteCommand>(given: Command, options?: CallOptions): Promise<WriteResultOf<Command>> {
    const command = withSpreadExpiry(given);
    tellEnvironment(environmentOf(this), command, options);
    throwIfAborted(options?.signal);
    assertWriteCommand(command);
    this.#catchUp();
    const timed = hasDates(command) ? withDurations(command, environmentOf(this).clock.wallMs()) : command;
    const outcome = applyWrite(timed, this.#nextEntry());
    this.#expiry.dueAtMs = Math.min(this.#expiry.dueAtMs, this.#earliestOf(this.#leases.takeChanges()));
    if (outcome.kind === "refused") throw writeRefusalError(outcome.reason);
    return outcome.result as WriteResultOf<Command>;
  }

  async get(request: GetRequest, options?: CallOptions): Promise<GetResult> {
    throwIfAborted(options?.signal);
    assertReadOptions(request);
    assertUserKey(request.key);
    this.#catchUp();
    return { ...this.#label(), entry: this.#table.get(request.key) };
  }

  async getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult> {
    throwIfAborted(options?.signal);
    assertReadOptions(request);
    assertReadKeys(request.keys);
    this.#catchUp();
    const held = request.keys.map((key) => this.#table.heldEntry(key));
    assertReadEntries(held);
    return { ...this.#label(), entries: held.map((entry) => entry && copyOf(entry)) };
  }

  async scan(request: ScanRequest, options?: CallOptions): Promise<ScanResult> {
    throwIfAborted(options?.signal);
    const query = scanQuery(request);
    this.#catchUp();
    const page = scanTable(this.#table, query);
    const last = page.entries.at(-1);
    if (!page.isTruncated || last === undefined) return { ...this.#label(), ...page };
    const continuation = encodeContinuation({ after: last.key, reverse: query.reverse });
    return { ...this.#label(), ...page, continuation };
  }

  async keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus> {
    throwIfAborted(options?.signal);
    assertLeaseId(leaseId);
    this.#catchUp();
    applyLeaseAction({ kind: "renewLeases", leaseIds: [leaseId] }, this.#nextEntry());
    const lease = this.#leases.status(leaseId);
    if (lease === undefined) throw writeRefusalError("leaseNotFound");
    return this.#statusOf(lease);
  }

  async getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult> {
    throwIfAborted(options?.signal);
    const { leaseId, keysLimit = 0 } = request;
    assertReadOptions(request);
    assertLeaseId(leaseId);
    assertScanLimit(keysLimit);
    this.#catchUp();
    const lease = this.#leases.status(leaseId);
    return {
      ...this.#label(),
      lease: lease && this.#statusOf(lease),
      keyCount: this.#leases.keyCount(leaseId),
      keys: this.#table.leaseKeys(leaseId, keysLimit),
    };
  }

  async listLeases(request: ListLeasesRequest = {}, options?: CallOptions): Promise<ListLeasesResult> {
    throwIfAborted(options?.signal);
    const { after = 0, limit = limits.scanLimitDefault } = request;
    assertReadOptions(request);
    assertLeasePosition(after);
    assertScanLimit(limit);
    this.#catchUp();
    const leases = this.#leases.page(after, limit + 1).map((lease) => this.#statusOf(lease));
    return { ...this.#label(), leases: leases.slice(0, limit), isTruncated: leases.length > limit };
  }

  async watch(request: WatchRequest, options?: CallOptions): Promise<Watch> {
    throwIfAborted(options?.signal);
    assertWatchRequest(request);
    this.#catchUp();
    return new MemoryWatch(this.#history, this.#expiry, request, this.#clock, options?.signal);
  }

  /**
   * Advances to the clock's current time, and ends each lease and key that is due, as if by a log entry of its own. So reads
   * meet no expired key.
   */
  #catchUp(): void {
    const nowMs = this.#clock?.nowMs() ?? 0;
    this.#nowMs = nowMs;
    if (nowMs < this.#expiry.dueAtMs) return;
    const leases = this.#leases.dueBy(nowMs, Infinity).flatMap((leaseId) => this.#leases.status(leaseId) ?? []);
    const keys = this.#table
      .firstDeadlines(Infinity, nowMs)
      .toSorted((left, right) => compareKeys(left.key, right.key));
    for (const due of [...leases, ...keys].sort((left, right) => left.deadlineMs - right.deadlineMs)) {
      if ("key" in due) expireKeys([due.key], this.#nextEntry());
      else applyLeaseAction({ kind: "expireLeases", leaseIds: [due.leaseId] }, this.#nextEntry());
    }
    this.#expiry.dueAtMs = this.#earliestOf(this.#leases.dueBy(Infinity, Infinity));
  }

  /** Returns the earliest deadline among the given leases and all keys with a time to live. */
  #earliestOf(leaseIds: readonly LeaseId[]): number {
    const keyMs = this.#table.firstDeadlines(1, Infinity)[0]?.deadlineMs ?? Infinity;
    return leaseIds.reduce((ms, leaseId) => Math.min(ms, this.#leases.status(leaseId)?.deadlineMs ?? ms), keyMs);
  }

  /**
   * Returns the context for the next command. Each command counts as a log entry, whether or not it changes anything.
   */
  #nextEntry(): ChangeContext {
    this.#appliedIndex += 1;
    return {
      table: this.#table,
      leases: this.#leases,
      history: this.#history,
      revision: this.#history.revision,
      index: this.#appliedIndex,
      logTimeMs: this.#nowMs,
      hasDeadlines: true,
    };
  }

  #label(): ReadLabel {
    const position = { appliedIndex: this.#appliedIndex, revision: this.#history.revision };
    return { consistency: "linearizable", ...position, logTimeMs: this.#nowMs, lagMs: 0 };
  }

  #statusOf({ leaseId, ttlMs, deadlineMs }: StoredLease): LeaseStatus {
    return { leaseId, ttlMs, remainingMs: deadlineMs - this.#nowMs };
  }
}
