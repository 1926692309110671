import type { LogEntry, LogIndex, LogWriteBatch, NodeId, NodeRole, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { TURN_US_MAX } from "../../machine/simulated-process.ts";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import type { AppliedHistory } from "./applied-history.ts";

interface LeaderTerm {
  readonly term: Term;
  /** When the leader had applied all entries of earlier terms. */
  caughtUpUs: number | undefined;
  /** The first entry that the leader wrote after it had applied all entries of earlier terms. */
  firstUpToDateIndex: LogIndex | undefined;
  /** The latest log time of earlier terms. Known from the first applied entry of this term on. */
  earlierLogTimeMs: number | undefined;
  firstStampMs: number | undefined;
}

/**
 * Checks that log time, the clock that the leader stamps on commands, advances while there is a leader. A new leader
 * may not know the latest log time yet, and may stamp its commands with earlier times. The state machines then keep the
 * latest time, and no lease ends. That standstill must be over once the leader has applied the entries of earlier
 * terms.
 */
export class LogTime implements ClusterObserver {
  readonly name = "log-time";
  readonly #history: AppliedHistory;
  readonly #nowUs: () => number;
  readonly #terms = new Map<Term, LeaderTerm>();
  readonly #currentTerms = new Map<NodeId, LeaderTerm>();
  #checked: LogIndex = 0;
  #latestMs = 0;
  /** The longest time for which a new leader stamped its commands with times before the latest log time. */
  behindMsMax = 0;

  constructor(history: AppliedHistory, nowUs: () => number) {
    this.#history = history;
    this.#nowUs = nowUs;
  }

  onStarted(nodeId: NodeId): void {
    this.#currentTerms.delete(nodeId);
  }

  onRole(nodeId: NodeId, role: NodeRole, term: Term): void {
    this.#currentTerms.delete(nodeId);
    if (role !== "leader") return;
    const leaderTerm: LeaderTerm = {
      term,
      caughtUpUs: undefined,
      firstUpToDateIndex: undefined,
      earlierLogTimeMs: undefined,
      firstStampMs: undefined,
    };
    this.#terms.set(term, leaderTerm);
    this.#currentTerms.set(nodeId, leaderTerm);
  }

  /**
   * Notes the first entry that a leader must have stamped with an up-to-date log time. It allows for one turn of the
   * event loop after the leader has caught up, because commands reach the log one turn after they are stamped.
   */
  onLogWrite(nodeId: NodeId, { entries: [first] }: LogWriteBatch): void {
    const current = this.#currentTerms.get(nodeId);
    if (first === undefined || current?.caughtUpUs === undefined) return;
    if (this.#nowUs() >= current.caughtUpUs + TURN_US_MAX) current.firstUpToDateIndex ??= first.index;
  }

  onApplied(nodeId: NodeId, { index, term }: LogEntry): void {
    const current = this.#currentTerms.get(nodeId);
    if (current?.term === term) current.caughtUpUs ??= this.#nowUs();
    if (index <= this.#checked) return;
    this.#checked = index;
    const leaderTerm = this.#terms.get(term);
    if (leaderTerm !== undefined) leaderTerm.earlierLogTimeMs ??= this.#latestMs;
    for (const { command } of this.#history.at(index)?.commands ?? []) {
      this.#latestMs = Math.max(this.#latestMs, command.logTimeMs);
      if (leaderTerm !== undefined) this.#check(leaderTerm, index, command.logTimeMs);
    }
  }

  #check(leaderTerm: LeaderTerm, index: LogIndex, stampMs: number): void {
    const { term, earlierLogTimeMs = 0, firstUpToDateIndex = Number.POSITIVE_INFINITY } = leaderTerm;
    leaderTerm.firstStampMs ??= stampMs;
    if (stampMs >= earlierLogTimeMs) return;
    this.behindMsMax = Math.max(this.behindMsMax, stampMs - leaderTerm.firstStampMs);
    assert(
      index < firstUpToDateIndex,
      `log time stays at ${earlierLogTimeMs} ms: the leader of term ${term} has applied it, and still stamps ${stampMs} ms`,
    );
  }
}
