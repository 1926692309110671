import { limits as documentLimits } from "@aspenjs/docs-crdt";
import type { PeerAddress } from "@aspenjs/ports";
import { isWebSocketAddress } from "@aspenjs/ports/internal";

/** A document ticket lists this many members: enough to reach the cluster, and few enough for a QR code. */
const PEERS_MAX = 5;
const ADDRESSES_MAX = 3;
const WEB_SOCKET_ADDRESSES_MAX = 2;

/**
 * Selects the members to list in a document ticket: the first few, and all that a browser can reach over WebSockets.
 */
export function ticketPeersOf(members: readonly PeerAddress[]): PeerAddress[] {
  const peers = members.map(({ peerId, addresses }, position) => {
    // Drop the peer id from the end of each address, because the ticket has it once already.
    const short = addresses.map((address) => address.replace(new RegExp(`(?<!p2p-circuit)/p2p/${peerId}$`), ""));
    const others = short.filter((address) => !isWebSocketAddress(address));
    const webSockets = short.filter(isWebSocketAddress).slice(0, WEB_SOCKET_ADDRESSES_MAX);
    return { peerId, addresses: [...others.slice(0, position < PEERS_MAX ? ADDRESSES_MAX : 1), ...webSockets] };
  });
  return peers
    .filter(({ addresses }, position) => position < PEERS_MAX || addresses.some(isWebSocketAddress))
    .slice(0, documentLimits.ticketPeersMax);
}
