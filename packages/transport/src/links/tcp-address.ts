import { isIPv4, isIPv6 } from "node:net";
import type { PeerId } from "@aspenjs/api";

/** A port that a peer can be dialled at directly. */
export interface TcpAddress {
  readonly host: string;
  readonly port: number;
  readonly peerId: PeerId | undefined;
}

const PORT_MAX = 65_535;
/** Ids of Ed25519 keys all begin and end like this. */
const PEER_ID = "12D3KooW[1-9A-HJ-NP-Za-km-z]{44}";
const TCP_ADDRESS = new RegExp(`^/(ip4|ip6|dns|dns4|dns6)/([^/%]+)/tcp/(\\d{1,5})(?:/p2p/(${PEER_ID}))?$`);
const LAST_PEER = new RegExp(`^.*/p2p/(${PEER_ID})(?!.*/p2p/)`);

/**
 * Reads the usual form of an address without the library for all forms, which takes longer to load than a request takes.
 * `undefined` for any other text.
 */
export function tcpAddressOf(address: string): TcpAddress | undefined {
  const [, protocol, host = "", digits, peerId] = TCP_ADDRESS.exec(address) ?? [];
  const port = Number(digits);
  const isHost = protocol === "ip4" ? isIPv4(host) : protocol === "ip6" ? isIPv6(host) : host !== "";
  return isHost && port <= PORT_MAX ? { host, port, peerId } : undefined;
}

/** The last peer that an address of any form names in the usual way. */
export function lastPeerIn(address: string): PeerId | undefined {
  return LAST_PEER.exec(address)?.[1];
}
