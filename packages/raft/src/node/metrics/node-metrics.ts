import { LOG_ID_ZERO, type LatencySummary, type LogId, type NodeMetrics, type NodeRole } from "@aspenjs/ports";
import type { RaftView } from "../../core/view.ts";

export interface NodeMeasures {
  readonly view: RaftView;
  readonly tickMs: number;
  /**
   * The ticks that have passed since the core's last step. Its ages lag by this much, because it is not woken for every
   * tick.
   */
  readonly untoldTicks: number;
  readonly snapshot: LogId | undefined;
  readonly proposalsInFlight: number;
  readonly readsWaiting: number;
  readonly applyLatency: LatencySummary;
  readonly logWriteLatency: LatencySummary;
}

/** Builds the public `NodeMetrics` from the core's state and the node's own measurements. */
export function describeNode(measures: NodeMeasures): NodeMetrics {
  const { view, tickMs, untoldTicks } = measures;
  const { leading } = view;
  return {
    nodeId: view.nodeId,
    role: roleOf(view),
    term: view.hardState.term,
    vote: view.hardState.vote,
    leader: view.leader,
    lastLogId: view.last,
    committedIndex: view.committed,
    appliedIndex: view.applied,
    snapshotLogId: measures.snapshot ?? LOG_ID_ZERO,
    purgedLogId: view.purged,
    peers: (leading?.peers ?? []).map((peer) => ({
      nodeId: peer.nodeId,
      matchIndex: peer.matchIndex,
      replication: peer.flow === "lost" ? "probe" : peer.flow,
      lastContactMs: (peer.contactAgeTicks + untoldTicks) * tickMs,
    })),
    quorumAckAgeMs: leading === undefined ? undefined : (leading.quorumAckAgeTicks + untoldTicks) * tickMs,
    proposalsInFlight: measures.proposalsInFlight,
    readsWaiting: measures.readsWaiting,
    applyLatency: measures.applyLatency,
    logWriteLatency: measures.logWriteLatency,
  };
}

/** Returns the role for the public metrics, which call a follower that is not a voter a learner. */
function roleOf(view: RaftView): NodeRole {
  const { voters, outgoingVoters } = view.membership.membership;
  const isVoter = voters.includes(view.nodeId) || outgoingVoters.includes(view.nodeId);
  return view.role === "follower" && !isVoter ? "learner" : view.role;
}
