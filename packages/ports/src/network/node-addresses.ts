/**
 * Matches WebSocket addresses. Browsers can reach a node only at these, while all other peers prefer the other
 * addresses, so a shortened list must keep both kinds.
 */
import { nodeLimits } from "../limits.ts";

const WEB_SOCKET =
  /^\/(?:ip[46]|dns[46]?)\/[^/]+\/tcp\/\d+\/(?:wss?|tls\/ws)(?:\/http-path\/[^/\s?#]+)?(?:\/p2p\/[^/]+)?$/;

/** Whether the multiaddr leads to a WebSocket, with or without TLS, and not through a relay. */
export function isWebSocketAddress(address: string): boolean {
  return WEB_SOCKET.test(address);
}

/**
 * Returns at most `max` of the addresses, with the WebSocket addresses last. If there are too many, WebSocket and other
 * addresses each get half of the places, plus any places that the other kind does not need.
 */
export function selectAddresses(addresses: readonly string[], max: number = nodeLimits.nodeAddressesMax): string[] {
  const unique = [...new Set(addresses)];
  const webSockets = unique.filter(isWebSocketAddress);
  const others = unique.filter((address) => !isWebSocketAddress(address));
  const kept = others.slice(0, max - Math.min(webSockets.length, Math.floor(max / 2)));
  return [...kept, ...webSockets.slice(0, max - kept.length)];
}

/**
 * Selects at most `max` addresses fairly among several nodes: first each node's first WebSocket address and first other
 * address, then their second ones, and so on.
 */
export function selectAddressesOfNodes(nodes: readonly (readonly string[])[], max: number): string[] {
  const lists = nodes.flatMap((addresses) => [
    addresses.filter((address) => !isWebSocketAddress(address)),
    addresses.filter(isWebSocketAddress),
  ]);
  const longest = Math.max(0, ...lists.map((list) => list.length));
  const ranks = Array.from({ length: longest }, (_, rank) => lists.flatMap((list) => list.slice(rank, rank + 1)));
  return selectAddresses(ranks.flat(), max);
}
