import { LOG_ID_ZERO, type LatencySummary, type LogId, type NodeMetrics, type NodeRole } from "@aspenjs/api";
import type { RaftView } from "../../core/view.ts";

export interface NodeMeasures {
  readonly view: RaftView;
  readonly tickMs: number;
  /** Ticks since the core was last told the time, which happens only when a tick is due. */
  readonly untoldTicks: number;
  readonly snapshot: LogId | undefined;
  readonly proposalsInFlight: number;
  readonly readsWaiting: number;
  readonly applyLatency: LatencySummary;
  readonly logWriteLatency: LatencySummary;
}

/** Translates the core's view and the shell's measures into the public contract. */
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

/** The contract calls a follower that is not a voter a learner. */
function roleOf(view: RaftView): NodeRole {
  const { voters, outgoingVoters } = view.membership.membership;
  const isVoter = voters.includes(view.nodeId) || outgoingVoters.includes(view.nodeId);
  return view.role === "follower" && !isVoter ? "learner" : view.role;
}
