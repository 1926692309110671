import type { NodeId, NodeRole, Term } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { Message } from "@aspenjs/raft";
import type { ClusterObserver, NodeStart } from "../../observation/cluster-observer.ts";

/**
 * Checks that a term has at most one leader (Raft, figure 3). For that, a node must vote only once in a term, and must
 * not forget its term or vote in a restart.
 */
export class ElectionSafety implements ClusterObserver {
  readonly name = "election-safety";
  readonly #leaders = new Map<Term, NodeId>();
  readonly #votes = new Map<string, NodeId>();
  /** The latest term in which each node has sent a message. */
  readonly #sentTerms = new Map<NodeId, Term>();
  leaderCount = 0;

  onRole(nodeId: NodeId, role: NodeRole, term: Term): void {
    if (role !== "leader") return;
    const leader = this.#leaders.get(term) ?? nodeId;
    assert(leader === nodeId, `nodes ${leader} and ${nodeId} both lead in term ${term}`);
    if (!this.#leaders.has(term)) this.leaderCount += 1;
    this.#leaders.set(term, nodeId);
  }

  onMessage(nodeId: NodeId, to: NodeId, message: Message): void {
    if (message.kind !== "preVoteRequest") {
      this.#sentTerms.set(nodeId, Math.max(message.term, this.#sentTerms.get(nodeId) ?? 0));
    }
    if (message.kind === "voteRequest") this.#noteVote(nodeId, message.term, nodeId);
    if (message.kind === "voteResponse" && message.isGranted) this.#noteVote(nodeId, message.term, to);
  }

  onStarted(nodeId: NodeId, { hardState }: NodeStart): void {
    const sent = this.#sentTerms.get(nodeId) ?? 0;
    assert(
      hardState.term >= sent,
      `node ${nodeId} sent messages in term ${sent} and restarts in term ${hardState.term}`,
    );
    const vote = this.#votes.get(`${nodeId} ${hardState.term}`);
    assert(
      vote === undefined || hardState.vote === vote,
      `node ${nodeId} voted for ${String(vote)} in term ${hardState.term} and restarts with ${String(hardState.vote)}`,
    );
  }

  #noteVote(voter: NodeId, term: Term, candidate: NodeId): void {
    const key = `${voter} ${term}`;
    const before = this.#votes.get(key) ?? candidate;
    assert(before === candidate, `node ${voter} votes for ${before} and for ${candidate} in term ${term}`);
    this.#votes.set(key, candidate);
  }
}
