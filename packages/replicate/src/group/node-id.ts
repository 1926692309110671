import { createHash } from "node:crypto";
import type { NodeId, NodeRecord, PeerId } from "@aspenjs/ports";

/**
 * Derives the Raft node id from the peer id. A node that loses its directory also loses its key, and so can never vote
 * again under its old id.
 */
export function nodeIdOf(peerId: PeerId): NodeId {
  return 1 + createHash("sha256").update(peerId).digest().readUIntBE(0, 6);
}

/**
 * Returns a Raft membership with these peers as voters. It has no addresses, because each node dials its own list of
 * peers.
 */
export function votersOf(peerIds: readonly PeerId[]): { voters: NodeId[]; learners: NodeId[]; nodes: NodeRecord[] } {
  const nodes = peerIds
    .map((peerId) => ({ nodeId: nodeIdOf(peerId), peerId, addresses: [] }))
    .sort((left, right) => left.nodeId - right.nodeId);
  return { voters: nodes.map(({ nodeId }) => nodeId), learners: [], nodes };
}
