import type { PeerAddress } from "./transport.ts";

/**
 * Possible addresses of a peer. An unverified hint: the transport authenticates the peer that answers, admission checks
 * that it has the cluster secret, and only consensus makes it a member.
 */
export interface FoundPeer extends PeerAddress {
  /** The kind of source, such as `mdns`. For operators. */
  readonly source: string;
  /** When the hint goes out of date unless it is repeated, by the monotonic clock of the source. It may be infinite. */
  readonly expiresAtMs: number;
}

/**
 * Finds possible addresses of peers, for example in a configured list, by a query on the local network, or by an
 * exchange between peers. It reports a peer again and again while the addresses are valid, and does not persist them. A
 * report has at most `nodeAddressesMax` addresses, and may be about this node itself, since all nodes can share one
 * list.
 */
export interface PeerDiscovery {
  /**
   * Starts to search for peers and to announce this node. Called once. `onFound` must not throw.
   * @throws AspenError `unavailable` when the source cannot work on this machine
   */
  start(onFound: (peer: FoundPeer) => void): Promise<void>;
  /**
   * Sets the addresses of this node, before `start` and whenever they change. A source that announces this node does so
   * at once; others ignore them.
   * @throws AspenError `invalid_request` for more than `nodeAddressesMax` addresses or a malformed one
   */
  setOwnAddresses(addresses: readonly string[]): void;
  /** Stops searching and announcing. `onFound` is not called after this resolves. */
  stop(): Promise<void>;
}
