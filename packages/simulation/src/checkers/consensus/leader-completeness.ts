import type { LogEntry, LogId, LogIndex, NodeId, NodeRole, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { ClusterObserver } from "../../observation/cluster-observer.ts";
import type { NodeLogs } from "./node-logs.ts";

/**
 * Checks that a leader has all entries that were committed in earlier terms (Raft, figure 3). What counts is the term
 * in which an entry was committed, which may be later than the entry's own term. The leaders of the terms in between
 * need not have the entry, and a paused node may take office late in such a term.
 */
export class LeaderCompleteness implements ClusterObserver {
  readonly name = "leader-completeness";
  readonly #logs: NodeLogs;
  readonly #terms = new Map<NodeId, Term>();
  /** The last entry that was committed in each term. A log that contains it also contains the entries before it. */
  readonly #committedIn = new Map<Term, LogId>();
  #lastCommitted: LogIndex = 0;

  constructor(logs: NodeLogs) {
    this.#logs = logs;
  }

  onApplied(nodeId: NodeId, { index, term }: LogEntry): void {
    if (index <= this.#lastCommitted) return;
    this.#lastCommitted = index;
    // The first node that applies an entry is in the term of the leader that committed it.
    this.#committedIn.set(Math.max(term, this.#terms.get(nodeId) ?? 0), { term, index });
  }

  onRole(nodeId: NodeId, role: NodeRole, term: Term): void {
    this.#terms.set(nodeId, term);
    if (role !== "leader") return;
    const log = this.#logs.written(nodeId);
    for (const [committedIn, last] of this.#committedIn) {
      if (committedIn >= term) continue;
      assert(
        log.holds(last),
        `node ${nodeId} leads in term ${term} without the committed entry ${last.index}.${last.term}`,
      );
    }
  }
}
