/**
 * libp2p opens a connection for every dial of an address without a peer id, because it notices only after the handshake
 * that it is already connected to that peer. The DHT dials its bootstrap addresses in every round. This
 * remembers which peer answered at each address, and dials only when it is not connected to that peer.
 */
import type { PeerId } from "@aspenjs/ports";
import { multiaddr } from "@multiformats/multiaddr";
import type { Libp2p } from "libp2p";

export class BootstrapConnections {
  readonly #node: Pick<Libp2p, "dial" | "getPeers">;
  readonly #peersByAddress = new Map<string, PeerId>();

  constructor(node: Pick<Libp2p, "dial" | "getPeers">) {
    this.#node = node;
  }

  async ensure(address: string, signal: AbortSignal): Promise<void> {
    const known = this.#peersByAddress.get(address);
    if (this.#node.getPeers().some((peerId) => peerId.toString() === known)) return;
    const connection = await this.#node.dial(multiaddr(address), { signal });
    this.#peersByAddress.set(address, connection.remotePeer.toString());
  }
}
