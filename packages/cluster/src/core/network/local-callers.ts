/**
 * The peer ids of local callers: clients in the node's own thread, or in other threads and processes of its machine. No
 * peer of the network can have such an id, because theirs are derived from keys.
 *
 * Invariants
 * KLC1  No two open connections of local callers have the same peer id, because the node keeps tickets, features and
 *       limits under it. The node forgets them when the connection ends.
 */
import type { PeerId } from "@aspenjs/ports";

export function localCallerId(nodePeerId: PeerId, callerNumber: number): PeerId {
  return `${prefixOf(nodePeerId)}${callerNumber}`;
}

export function isLocalCaller(nodePeerId: PeerId, peerId: PeerId): boolean {
  return peerId.startsWith(prefixOf(nodePeerId));
}

function prefixOf(nodePeerId: PeerId): string {
  return `client-of-${nodePeerId}-`;
}
