/**
 * Renews leases for clients, and ends expired leases while this node leads. Both go through the log.
 *
 * Invariants
 * KL1  A new leader gives every lease its whole time again before it ends any.
 * KL2  A lease lives at least its whole time from the call of a keep-alive, and from this node's answer to it.
 * KL3  Leases are measured in log time. Where an end is applied, the state machine checks again that the lease is due,
 *      so one that was renewed in the meantime stays.
 */
import {
  AspenError,
  writeRefusalError,
  type CancelTimer,
  type Clock,
  type LeaseId,
  type LeaseStatus,
  type Logger,
  type StoredLease,
} from "@aspenjs/api";
import { protocolLimits, type LogAction } from "@aspenjs/protocol";
import { limits } from "../limits.ts";
import type { LeaderTerm } from "../replication/leader-terms.ts";
import type { LogClock } from "../replication/log-clock.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";

export interface LeaseKeeperDeps {
  readonly state: ReplicatedState;
  readonly logClock: LogClock;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Waiter {
  readonly resolve: (status: LeaseStatus) => void;
  readonly reject: (error: unknown) => void;
}

export class LeaseKeeper {
  readonly #deps: LeaseKeeperDeps;
  #term: LeaderTerm | undefined;
  /** Log times before which leases must not end in this term, because a keep-alive was answered (KL2). */
  #keptUntilMs = new Map<LeaseId, number>();
  /** Keep-alives of the next batch. */
  #waiting = new Map<LeaseId, Waiter[]>();
  #cancelBatch: CancelTimer | undefined;

  constructor(deps: LeaseKeeperDeps) {
    this.#deps = deps;
  }

  /**
   * A duty of the leader (KL1). Without leases there is nothing to extend: later ones begin with their whole time.
   * @throws AspenError as `RaftNode.propose`
   */
  async beginTerm(term: LeaderTerm): Promise<void> {
    if (term !== this.#term) this.#keptUntilMs = new Map();
    this.#term = term;
    const { machine } = this.#deps.state;
    if (machine.leases(0, 1).length > 0) await this.#propose({ kind: "extendLeases" });
    this.#endDueLater(term);
  }

  /** Keep-alives that wait fail with `shutting_down`. */
  stop(): void {
    for (const waiters of this.#takeBatch().values()) {
      for (const { reject } of waiters) reject(new AspenError("shutting_down", "the node stops"));
    }
  }

  /** @throws AspenError `not_found`, `shutting_down`; as `RaftNode.propose` */
  keepAlive(leaseId: LeaseId): Promise<LeaseStatus> {
    const { promise, resolve, reject } = Promise.withResolvers<LeaseStatus>();
    const waiters = this.#waiting.get(leaseId);
    if (waiters === undefined) this.#waiting.set(leaseId, [{ resolve, reject }]);
    else waiters.push({ resolve, reject });
    if (this.#waiting.size >= protocolLimits.leaseBatchMax) this.#renewBatch();
    else this.#cancelBatch ??= this.#deps.clock.setTimer(limits.keepAliveBatchMs, () => this.#renewBatch());
    return promise;
  }

  statusOf({ leaseId, ttlMs, deadlineMs }: StoredLease): LeaseStatus {
    return { leaseId, ttlMs, remainingMs: Math.max(0, deadlineMs - this.#nowMs()) };
  }

  /** Log time, as far as this node knows it. */
  #nowMs(): number {
    const { state, logClock } = this.#deps;
    const isLeading = this.#term?.isOver === false;
    return isLeading ? logClock.nowMs() : state.machine.logTimeMs;
  }

  #takeBatch(): ReadonlyMap<LeaseId, readonly Waiter[]> {
    this.#cancelBatch?.();
    this.#cancelBatch = undefined;
    const batch = this.#waiting;
    this.#waiting = new Map();
    return batch;
  }

  #renewBatch(): void {
    const batch = this.#takeBatch();
    const leaseIds = [...batch.keys()].sort((left, right) => left - right);
    this.#propose({ kind: "renewLeases", leaseIds }).then(
      (renewed) => this.#answer(batch, new Set(renewed)),
      (error: unknown) => {
        for (const waiters of batch.values()) for (const { reject } of waiters) reject(error);
      },
    );
  }

  #answer(batch: ReadonlyMap<LeaseId, readonly Waiter[]>, renewed: ReadonlySet<LeaseId>): void {
    const { machine } = this.#deps.state;
    for (const [leaseId, waiters] of batch) {
      const lease = renewed.has(leaseId) ? machine.lease(leaseId) : undefined;
      for (const { resolve, reject } of waiters) {
        if (lease === undefined) reject(writeRefusalError("leaseNotFound"));
        else resolve(this.statusOf(lease));
      }
      if (lease !== undefined) this.#keptUntilMs.set(leaseId, this.#nowMs() + lease.ttlMs);
    }
  }

  #endDueLater(term: LeaderTerm): void {
    term.setTimer(limits.leasePollMs, () => void this.#endDue(term));
  }

  async #endDue(term: LeaderTerm): Promise<void> {
    const { logger } = this.#deps;
    try {
      const leaseIds = this.#dueLeases();
      if (leaseIds.length > 0) {
        const ended = await this.#propose({ kind: "expireLeases", leaseIds });
        if (ended.length > 0) logger.log("debug", "leases expired", { count: ended.length });
      }
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      logger.log("debug", "expired leases cannot be ended yet", { reason: error.message });
    }
    this.#endDueLater(term);
  }

  #dueLeases(): readonly LeaseId[] {
    const nowMs = this.#nowMs();
    for (const [leaseId, untilMs] of this.#keptUntilMs) if (untilMs <= nowMs) this.#keptUntilMs.delete(leaseId);
    const due = this.#deps.state.machine.leasesDueBy(nowMs - limits.leaseGraceMs, protocolLimits.leaseBatchMax);
    return due.filter((leaseId) => !this.#keptUntilMs.has(leaseId));
  }

  async #propose(action: LogAction): Promise<readonly LeaseId[]> {
    const result = await this.#deps.state.propose(action);
    if (result.kind === "leasesTouched") return result.leaseIds;
    throw new AspenError("internal", `${action.kind} ended as ${result.kind}`);
  }
}
