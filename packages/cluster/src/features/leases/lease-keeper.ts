/**
 * Renews leases for clients, and ends granted leases that have expired while this node leads. Both go through the log.
 * `features/expiry` ends the keys with a time to live, so that no number of them delays a lock or a worker.
 *
 * Invariants
 * KL1  If a lease has little or no time left under a new leader, its holder gets a grace to reconnect. The graces of
 *      successive leaders do not add up. A key with a time to live has no holder, and gets none.
 * KL2  A lease lives at least its whole time from the call of a keep-alive, and a granted one from this node's
 *      response to it.
 * KL3  Leases are measured in log time. Where an end is applied, the state machine checks again that the lease is due,
 *      so one that was renewed in the meantime stays.
 * KL4  While there are leases or keys with a time to live, the leader of an idle cluster records log time, by which
 *      followers tell what is left.
 * KL5  Leases that are due together end in batches, one at a time, so that other writes can run in between.
 * KL6  The grace goes on while other holders return to the new leader, because many of them have to wait for each
 *      other. It grows with their number, so a few holders do not keep the lease of a dead one.
 * KL7  The leader does not end a lease whose keep-alive waits for its batch. After a long pause it reads its input
 *      first.
 */
import { limits as apiLimits, type LeaseId, type LeaseStatus, type LogAction, type StoredLease } from "@aspenjs/kv";
import { writeRefusalError } from "@aspenjs/kv/internal";
import { protocolLimits } from "@aspenjs/protocol";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { afterInputIfLate, DeadlineTimer } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { LeaderTerm } from "../../core/replication/leader-terms.ts";
import { RECORD_TIME, type LogClock } from "../../core/replication/log-clock.ts";
import type { NextApply } from "../../core/replication/next-apply.ts";
import { limits } from "../../limits.ts";
import { RetryLog } from "../../tasks/retry-log.ts";
import { deleteKeys } from "../expiry/delete-keys.ts";
import {
  graceEndMs,
  isInherited,
  NO_RETURNS,
  RETURN_GRACE_MS_MAX,
  shouldRecordTime,
  suspendGraceEndMs,
  type Outage,
  type TermStart,
} from "./lease-timing.ts";

/**
 * With this many batches of keep-alives unanswered, the log is slow. Further keep-alives then wait briefly, so that
 * they share entries.
 */
const RENEWING_BATCHES_MAX = 16;

export interface LeaseKeeperDeps {
  readonly state: ConsensusGateway;
  readonly logClock: LogClock;
  readonly nextApply?: Pick<NextApply, "wait">;
  readonly clock: Clock;
  /**
   * Ends leases exactly on time, without grace. It is for a single node in a test, where no response is in flight and
   * no other leader takes over.
   */
  readonly isExact?: boolean;
  /** Whether so many peers are connected that their keep-alives are a load. */
  readonly hasManyClients?: () => boolean;
  /** Returns the time without a leader before this term, or `undefined` if log time does not count downtime. */
  readonly outage?: () => Outage | undefined;
  /** Returns the log time at which the latest suspend of the machine ended. */
  readonly wokeMs?: () => number;
  readonly logger: Logger;
}

interface Waiter {
  readonly resolve: (status: LeaseStatus) => void;
  readonly reject: (error: unknown) => void;
}

export class LeaseKeeper {
  readonly #deps: LeaseKeeperDeps;
  readonly #retries: RetryLog;
  #term: LeaderTerm | undefined;
  /**
   * For each lease, the log time before which this leader must not end it, because it lives its whole time from the
   * response to a keep-alive (KL2).
   */
  #keptUntilMs = new Map<LeaseId, number>();
  #keptCountMax = 0;
  #start: TermStart | undefined;
  #returns = NO_RETURNS;
  /** The callers of the keep-alives that wait for the next batch, by lease. */
  #waiting = new Map<LeaseId, Waiter[]>();
  readonly #batchTimer: DeadlineTimer;
  /** The number of proposed batches of keep-alives that have no response yet. */
  #renewingCount = 0;
  #isBatchDeferred = false;
  #isStopped = false;

  constructor(deps: LeaseKeeperDeps) {
    this.#deps = deps;
    this.#retries = new RetryLog(deps.logger, "expired leases cannot be ended yet");
    this.#batchTimer = new DeadlineTimer(deps.clock, () => {
      this.#renewBatch();
      return undefined;
    });
  }

  /** Starts ending expired leases, for one term of this node as the leader. */
  beginTerm(term: LeaderTerm): void {
    this.#keptUntilMs = new Map();
    this.#term = term;
    const outage = this.#deps.outage?.() ?? { recordedMs: this.#deps.state.machine.logTimeMs, resumedMs: 0 };
    this.#start = { ...outage, readyMs: this.#nowMs() };
    this.#returns = NO_RETURNS;
    this.#pollLater(term, this.#start);
  }

  /** Stops renewing leases. Keep-alives that are still waiting fail with `shutting_down`. */
  stop(): void {
    this.#isStopped = true;
    this.#batchTimer.stop();
    for (const waiters of this.#takeBatch().values()) {
      for (const { reject } of waiters) reject(new AspenError("shutting_down", "the node stops"));
    }
  }

  /**
   * Renews a lease, in one log entry with other keep-alives.
   * @throws AspenError `not_found`, `shutting_down`; as `RaftNode.propose`
   */
  keepAlive(leaseId: LeaseId): Promise<LeaseStatus> {
    if (this.#isStopped) return Promise.reject(new AspenError("shutting_down", "the node stops"));
    this.#noteReturn(leaseId);
    const { promise, resolve, reject } = Promise.withResolvers<LeaseStatus>();
    this.#waiting.getOrInsert(leaseId, []).push({ resolve, reject });
    if (this.#waiting.size >= protocolLimits.leaseBatchMax) this.#renewBatch();
    else this.#planBatch(this.#batchMsOf(leaseId));
    return promise;
  }

  statusOf({ leaseId, ttlMs, deadlineMs }: StoredLease): LeaseStatus {
    return { leaseId, ttlMs, remainingMs: Math.max(0, deadlineMs - this.#nowMs()) };
  }

  /** How long until the next key or lease is due, apart from the ignored leases, if that is within this time. */
  nextExpiryInMs(withinMs: number, ignored: ReadonlySet<LeaseId> = new Set()): number | undefined {
    const { machine } = this.#deps.state;
    const nowMs = this.#nowMs();
    let earliestMs = machine.firstDeadlines(1, nowMs + withinMs)[0]?.deadlineMs ?? Infinity;
    for (const leaseId of machine.leasesDueBy(nowMs + withinMs, apiLimits.leasesMax)) {
      if (!ignored.has(leaseId)) earliestMs = Math.min(earliestMs, machine.lease(leaseId)?.deadlineMs ?? Infinity);
    }
    return earliestMs === Infinity ? undefined : Math.max(0, earliestMs - nowMs);
  }

  /**
   * Ends all leases and keys that are due now, without waiting for the next poll and without grace.
   * @throws AspenError as `RaftNode.propose`
   */
  async expireAllDue(): Promise<void> {
    const { state } = this.#deps;
    for (;;) {
      const keys = state.machine.firstDeadlines(limits.expiryBatchMax, this.#nowMs());
      const leaseIds = state.machine.leasesDueBy(this.#nowMs(), protocolLimits.leaseBatchMax);
      if (leaseIds.length > 0) await this.#propose({ kind: "expireLeases", leaseIds });
      else if (keys.length > 0) await deleteKeys(state, keys, keys.length);
      else return;
    }
  }

  /**
   * Renews leases even if they are overdue. All are proposed at once, so a poll that follows cannot end them (KL3).
   * @throws AspenError as `RaftNode.propose`
   */
  async renewAll(leaseIds: Iterable<LeaseId>): Promise<void> {
    const left = [...leaseIds].sort((one, other) => one - other);
    const batches: LeaseId[][] = [];
    while (left.length > 0) batches.push(left.splice(0, protocolLimits.leaseBatchMax));
    await Promise.all(batches.map((batch) => this.#propose({ kind: "renewLeases", leaseIds: batch })));
  }

  /** The current log time, the clock on which leases run. A follower knows only the time of the last applied entry. */
  #nowMs(): number {
    const { state, logClock } = this.#deps;
    const isLeading = this.#term?.isOver === false;
    return isLeading ? logClock.nowMs() : state.machine.logTimeMs;
  }

  /** How long a keep-alive waits for others that can share its log entry. */
  #batchMsOf(leaseId: LeaseId): number {
    const { isExact, hasManyClients, state } = this.#deps;
    if (isExact === true) return 0;
    const lease = hasManyClients?.() === true ? state.machine.lease(leaseId) : undefined;
    // Wait at most a hundredth of the remaining time, so that the lease does not end while its keep-alive waits.
    const busyMs = Math.min(limits.crowdedKeepAliveBatchMs, lease ? this.statusOf(lease).remainingMs / 100 : 0);
    return Math.max(busyMs, this.#renewingCount < RENEWING_BATCHES_MAX ? 0 : limits.keepAliveBatchMs);
  }

  /**
   * Schedules the next batch. With a delay of 0 it runs after this turn of the event loop, and not by a timer, which
   * would add a millisecond.
   */
  #planBatch(delayMs: number): void {
    const { clock } = this.#deps;
    if (delayMs > 0) return this.#batchTimer.ensure(clock.nowMs() + delayMs);
    if (this.#isBatchDeferred) return;
    this.#isBatchDeferred = true;
    clock.defer(() => {
      this.#isBatchDeferred = false;
      this.#renewBatch();
    });
  }

  #takeBatch(): ReadonlyMap<LeaseId, readonly Waiter[]> {
    const batch = this.#waiting;
    this.#waiting = new Map();
    return batch;
  }

  #renewBatch(): void {
    const batch = this.#takeBatch();
    if (batch.size === 0) return;
    const leaseIds = [...batch.keys()].sort((left, right) => left - right);
    this.#renewingCount += 1;
    this.#propose({ kind: "renewLeases", leaseIds })
      .finally(() => (this.#renewingCount -= 1))
      .then(
        (renewed) => this.#respond(batch, new Set(renewed)),
        (error: unknown) => {
          for (const waiters of batch.values()) for (const { reject } of waiters) reject(error);
        },
      );
  }

  /**
   * Counts the first keep-alive of a lease under this leader. Each holder that returns extends the grace of those that
   * have not yet (KL6).
   */
  #noteReturn(leaseId: LeaseId): void {
    const start = this.#start;
    const nowMs = this.#nowMs();
    if (start === undefined || nowMs > start.readyMs + RETURN_GRACE_MS_MAX) return;
    const lease = this.#deps.state.machine.lease(leaseId);
    if (lease !== undefined && isInherited(lease, start)) {
      this.#returns = { count: this.#returns.count + 1, lastMs: nowMs };
    }
  }

  #respond(batch: ReadonlyMap<LeaseId, readonly Waiter[]>, renewed: ReadonlySet<LeaseId>): void {
    const { machine } = this.#deps.state;
    for (const [leaseId, waiters] of batch) {
      const lease = renewed.has(leaseId) ? machine.lease(leaseId) : undefined;
      for (const { resolve, reject } of waiters) {
        if (lease === undefined) reject(writeRefusalError("leaseNotFound"));
        else resolve(this.statusOf(lease));
      }
      if (lease !== undefined) this.#keep(lease);
    }
  }

  /**
   * Makes a lease live its whole time from this response to its keep-alive (KL2). There may be many leases, so only
   * late responses are remembered, and old records are dropped in rare passes.
   */
  #keep({ leaseId, ttlMs, deadlineMs }: StoredLease): void {
    const kept = this.#keptUntilMs;
    const nowMs = this.#nowMs();
    if (nowMs + ttlMs <= deadlineMs + limits.leaseGraceMs) return void kept.delete(leaseId);
    if (kept.set(leaseId, nowMs + ttlMs).size <= this.#keptCountMax) return;
    for (const [keptId, untilMs] of kept) if (untilMs <= nowMs) kept.delete(keptId);
    this.#keptCountMax = 2 * kept.size;
  }

  #pollLater(term: LeaderTerm, start: TermStart, delayMs: number = limits.leasePollMs): void {
    const { clock } = this.#deps;
    const dueAtMs = clock.nowMs() + delayMs;
    const poll = (): void => {
      if (!term.isOver) void this.#poll(term, start);
    };
    // If the timer fires late, pending input is read first, so that keep-alives that arrived during the pause save
    // their leases (KL7).
    term.setTimer(delayMs, () => afterInputIfLate(clock, dueAtMs, poll));
  }

  async #poll(term: LeaderTerm, start: TermStart): Promise<void> {
    const { clock, nextApply } = this.#deps;
    const nextPollMs = clock.nowMs() + limits.leasePollMs;
    // The wait begins before the check, so that it misses no entry.
    const applied = nextApply?.wait();
    let delayMs: number = limits.leasePollMs;
    try {
      if (this.#deps.isExact === true) await this.expireAllDue();
      else delayMs = await this.#expireSome(start);
      this.#retries.noteSuccess();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      this.#retries.noteFailure(error);
    }
    if (delayMs !== Infinity) return this.#pollLater(term, start, delayMs);
    // Nothing has a deadline, and only a log entry can add one.
    await applied;
    this.#pollLater(term, start, Math.max(0, nextPollMs - clock.nowMs()));
  }

  /**
   * Ends one batch of due leases, so that other writes can run between batches (KL5).
   * @returns the delay until the next check, or infinity if no lease or key has a deadline
   */
  async #expireSome(start: TermStart): Promise<number> {
    const { state, logger } = this.#deps;
    const { machine } = state;
    const nowMs = this.#nowMs();
    const leaseIds = [...this.#endsOfDue(nowMs, start)].flatMap(([leaseId, endMs]) => (endMs <= nowMs ? leaseId : []));
    if (leaseIds.length > 0) {
      const ended = await this.#propose({ kind: "expireLeases", leaseIds });
      if (ended.length > 0) logger.log("debug", "leases expired", { count: ended.length });
      return leaseIds.length === limits.expiryBatchMax ? 0 : limits.expirySpacingMs;
    }
    if (machine.leasesDueBy(Infinity, 1).length + machine.firstDeadlines(1, Infinity).length === 0) return Infinity;
    if (shouldRecordTime(nowMs, machine.logTimeMs, start)) await state.propose(RECORD_TIME);
    const pollMs = nowMs + limits.leasePollMs;
    const nextMs = Math.min(pollMs, ...this.#endsOfDue(pollMs, start).values());
    return Math.max(1, nextMs - this.#nowMs());
  }

  /** Returns a batch of leases that are due by this log time, in the order of their ids, each with the time from which it may be ended. */
  #endsOfDue(logTimeMs: number, start: TermStart): Map<LeaseId, number> {
    const byMs = Math.max(0, logTimeMs - limits.leaseGraceMs);
    const leaseIds = this.#deps.state.machine.leasesDueBy(byMs, limits.expiryBatchMax);
    return new Map(leaseIds.map((leaseId) => [leaseId, this.#endMs(leaseId, start)]));
  }

  /** The log time from which this leader may end the lease. */
  #endMs(leaseId: LeaseId, start: TermStart): number {
    const lease = this.#deps.state.machine.lease(leaseId);
    // A lease whose keep-alive is waiting for its batch must not end (KL7).
    if (lease === undefined || this.#waiting.has(leaseId)) return Infinity;
    const wokeMs = this.#deps.wokeMs?.() ?? -Infinity;
    const graceMs = Math.max(graceEndMs(lease, start, this.#returns), suspendGraceEndMs(lease, wokeMs));
    const dueMs = Math.max(lease.deadlineMs, graceMs);
    return Math.max(dueMs + limits.leaseGraceMs, this.#keptUntilMs.get(leaseId) ?? 0);
  }

  async #propose(action: LogAction): Promise<readonly LeaseId[]> {
    const result = await this.#deps.state.propose(action);
    if (result.kind === "leasesTouched") return result.leaseIds;
    throw new AspenError("internal", `${action.kind} ended as ${result.kind}`);
  }
}
