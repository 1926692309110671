import type { PeerAddress, PeerId, Transport } from "@aspenjs/ports";
import { dialInTurn } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { A_DEADLINE, A_DIALER, A_PEER } from "./sync-arguments.ts";

/**
 * Connects to the peer at the first of its addresses where it responds.
 * @throws AspenError the failure of the last address, if none works
 */
export async function connectToPeer(
  transport: Pick<Transport, "connect" | "connectedPeers">,
  peer: PeerAddress,
  deadlineMs: number,
): Promise<void> {
  A_DIALER(transport, "transport");
  A_PEER(peer, "peer");
  A_DEADLINE(deadlineMs, "deadlineMs");
  const { peerId, addresses } = peer;
  if (transport.connectedPeers.includes(peerId)) return;
  let failure: unknown = new AspenError("unavailable", "the ticket names no address of the peer");
  const connect = (address: string) => transport.connect(withPeer(address, peerId), { deadlineMs });
  for (const dial of dialInTurn(addresses, connect, peerId)) {
    try {
      if ((await dial) === peerId) return;
      failure = new AspenError("unavailable", "another peer answers at the address of the ticket");
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/**
 * Appends the peer id to an IP or DNS address from a ticket, which omits it. With the id, the transport knows which
 * addresses lead to the same peer.
 */
function withPeer(address: string, peerId: PeerId): string {
  return /^\/(ip[46]|dns[46]?)\//.test(address) && !address.includes("/p2p/") ? `${address}/p2p/${peerId}` : address;
}
