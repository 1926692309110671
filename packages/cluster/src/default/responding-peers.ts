import { limits as discoveryLimits } from "@aspenjs/discovery";
import type { PeerId, Transport } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../limits.ts";

/**
 * Makes a function that finds the peer at an address without a peer id. It probes the address, because a second
 * connection to a peer would replace the first one, and end the requests on it.
 *
 * A response is remembered only while the connection to that peer lasts. A peer that moves loses its connections, and
 * another one may have its address afterwards.
 */
export function respondingPeers(
  transport: Pick<Transport, "addresses" | "connectedPeers" | "localPeerId" | "onPeerEvent" | "probe">,
  clock: Pick<Clock, "nowMs">,
): (address: string) => Promise<PeerId> {
  const responses = new Map<string, { readonly peerId: PeerId; readonly untilMs: number }>();
  transport.onPeerEvent((event) => {
    if (event.kind !== "disconnected") return;
    for (const [address, { peerId }] of responses) if (peerId === event.peerId) responses.delete(address);
  });
  return async (address) => {
    const isOwn = transport.addresses.some((own) => own === address || own.startsWith(`${address}/p2p/`));
    if (isOwn) return transport.localPeerId;
    for (const [other, { untilMs }] of responses) if (untilMs <= clock.nowMs()) responses.delete(other);
    const known = responses.get(address);
    if (known !== undefined) return known.peerId;
    const peerId = await transport.probe(address, { deadlineMs: limits.dialMs });
    const untilMs = clock.nowMs() + discoveryLimits.dnsIdentityMs;
    if (transport.connectedPeers.includes(peerId)) responses.set(address, { peerId, untilMs });
    return peerId;
  };
}
