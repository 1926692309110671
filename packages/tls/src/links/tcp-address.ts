import { isIPv4, isIPv6 } from "node:net";
import type { PeerId } from "@aspenjs/ports";

/** The host and TCP port at which a peer can be dialled directly, and its id if the address names one. */
export interface TcpAddress {
  readonly host: string;
  readonly port: number;
  readonly peerId: PeerId | undefined;
}

const PORT_MAX = 65_535;
/** The pattern of a peer id with an Ed25519 key: a fixed prefix and 44 characters of base58. */
const PEER_ID = "12D3KooW[1-9A-HJ-NP-Za-km-z]{44}";
const TCP_ADDRESS = new RegExp(`^/(ip4|ip6|dns|dns4|dns6)/([^/%]+)/tcp/(\\d{1,5})(?:/p2p/(${PEER_ID}))?$`);
const LAST_PEER = new RegExp(`^.*/p2p/(${PEER_ID})(?!.*/p2p/)`);

/**
 * Parses the usual form of a TCP multiaddr, and returns `undefined` for any other text. It avoids the multiaddr
 * library, which takes longer to load than a request takes.
 */
export function tcpAddressOf(address: string): TcpAddress | undefined {
  const [, protocol, host = "", digits, peerId] = TCP_ADDRESS.exec(address) ?? [];
  const port = Number(digits);
  const isHost = protocol === "ip4" ? isIPv4(host) : protocol === "ip6" ? isIPv6(host) : host !== "";
  return isHost && port <= PORT_MAX ? { host, port, peerId } : undefined;
}

/** Returns the Ed25519 peer id in the last `/p2p/` part of an address of any kind, if there is one. */
export function lastPeerIn(address: string): PeerId | undefined {
  return LAST_PEER.exec(address)?.[1];
}
