/** Pages reach a node only at its WebSocket addresses, and all other peers prefer the rest. A list must serve both. */
import { limits } from "../limits.ts";

const WEB_SOCKET =
  /^\/(?:ip[46]|dns[46]?)\/[^/]+\/tcp\/\d+\/(?:wss?|tls\/ws)(?:\/http-path\/[^/\s?#]+)?(?:\/p2p\/[^/]+)?$/;

/** Whether the multiaddr leads to a WebSocket, with or without TLS, and not through a relay. */
export function isWebSocketAddress(address: string): boolean {
  return WEB_SOCKET.test(address);
}

/**
 * At most `max` of the addresses, those of WebSockets last. If there are too many, WebSockets and the others each get half
 * of the places, and those that the other kind does not need.
 */
export function selectAddresses(addresses: readonly string[], max: number = limits.nodeAddressesMax): string[] {
  const unique = [...new Set(addresses)];
  const webSockets = unique.filter(isWebSocketAddress);
  const others = unique.filter((address) => !isWebSocketAddress(address));
  const kept = others.slice(0, max - Math.min(webSockets.length, Math.floor(max / 2)));
  return [...kept, ...webSockets.slice(0, max - kept.length)];
}

/** As `selectAddresses`, from the first address of each kind of every node, then the second ones, and so on. */
export function selectAddressesOfNodes(nodes: readonly (readonly string[])[], max: number): string[] {
  const lists = nodes.flatMap((addresses) => [
    addresses.filter((address) => !isWebSocketAddress(address)),
    addresses.filter(isWebSocketAddress),
  ]);
  const longest = Math.max(0, ...lists.map((list) => list.length));
  const ranks = Array.from({ length: longest }, (_, rank) => lists.flatMap((list) => list.slice(rank, rank + 1)));
  return selectAddresses(ranks.flat(), max);
}
