import type { LogIndex, NodeId, PeerId, Term } from "@aspenjs/api";
import { quorumValue } from "../membership/quorum.ts";
import type { RaftView } from "../view.ts";

/**
 * Lets the leader answer a read without a round of heartbeats, for a client that itself asks other voters ("witnesses")
 * for their term (R14). The read is linearizable if each of these witnesses names the returned term, in answer to a
 * question that was sent after the read began: then no quorum had elected a later leader.
 *
 * @param applied the index of the state that is read
 * @param witnesses the voters that the client asks. They are named by peer id, because a node id may have belonged to
 * an earlier member (R9)
 * @returns `undefined` when the read needs a round
 */
export function termToWitness(view: RaftView, applied: LogIndex, witnesses: readonly PeerId[]): Term | undefined {
  const { leading, committed } = view;
  if (leading === undefined || committed < leading.termStart || applied < committed) return undefined;
  const { membership } = view.membership;
  const isAsked = (nodeId: NodeId): boolean =>
    nodeId === view.nodeId ||
    membership.nodes.some((node) => node.nodeId === nodeId && witnesses.includes(node.peerId));
  const isQuorum = quorumValue(membership, (nodeId) => (isAsked(nodeId) ? 1 : 0)) === 1;
  return isQuorum ? view.hardState.term : undefined;
}
