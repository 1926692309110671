import type { LogEntry, LogIndex, NodeId } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import type { AppliedHistory } from "./applied-history.ts";
import type { AppliedCommand } from "./shadow-state.ts";

/**
 * Checks the lifetime of client sessions. A session's id must be the index of the entry that opens it, so that ids are
 * unique. A session must end when it was unused for the maximal idle time, and not before. Eviction is not modelled,
 * because no run reaches the limit of open sessions.
 */
export class SessionLifetime implements ClusterObserver {
  readonly name = "session-life";
  readonly #history: AppliedHistory;
  readonly #idleMsMax: number;
  /** Log time of the last use of each open session. */
  readonly #usedAtMs = new Map<number, number>();
  #checked: LogIndex = 0;
  #logTimeMs = 0;
  /** The number of sessions that a client tried to use after they had expired. */
  expiredCount = 0;

  constructor(history: AppliedHistory, idleMsMax: number) {
    this.#history = history;
    this.#idleMsMax = idleMsMax;
  }

  onApplied(_nodeId: NodeId, { index }: LogEntry): void {
    if (index <= this.#checked) return;
    this.#checked = index;
    for (const applied of this.#history.at(index)?.commands ?? []) this.#onCommand(index, applied);
  }

  #onCommand(index: LogIndex, { command, outcome }: AppliedCommand): void {
    this.#logTimeMs = Math.max(this.#logTimeMs, command.logTimeMs);
    if (outcome.kind === "sessionOpened") {
      assert(outcome.sessionId === index, `the session that entry ${index} opens has the id ${outcome.sessionId}`);
    }
    if (command.action.kind === "openSession") this.#usedAtMs.set(index, this.#logTimeMs);
    if (command.session === undefined) return;
    this.#check(command.session.sessionId, outcome.kind === "sessionExpired");
    if (command.action.kind === "closeSession") this.#usedAtMs.delete(command.session.sessionId);
  }

  #check(sessionId: number, isExpired: boolean): void {
    const usedAtMs = this.#usedAtMs.get(sessionId);
    const idleMs = usedAtMs === undefined ? Number.POSITIVE_INFINITY : this.#logTimeMs - usedAtMs;
    const mustBeExpired = idleMs >= this.#idleMsMax;
    assert(
      isExpired === mustBeExpired,
      `session ${sessionId} ${isExpired ? "has expired" : "is still open"} after ${idleMs} ms without use`,
    );
    if (!isExpired) {
      this.#usedAtMs.set(sessionId, this.#logTimeMs);
      return;
    }
    if (this.#usedAtMs.delete(sessionId)) this.expiredCount += 1;
  }
}
