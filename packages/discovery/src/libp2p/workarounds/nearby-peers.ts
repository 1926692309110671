/**
 * `KadDHT.getClosestPeers` neither contacts nor returns peers that are farther from the target than the peer that named
 * them. In a small network it therefore misses most nodes. `nearbyPeers` returns every peer that is named in an answer.
 */
import type { PeerId } from "@aspenjs/ports";
import type { KadDHT } from "@libp2p/kad-dht";

export async function nearbyPeers(dht: KadDHT, target: Uint8Array, signal: AbortSignal): Promise<ReadonlySet<PeerId>> {
  const peerIds = new Set<PeerId>();
  for await (const event of dht.getClosestPeers(target, { signal })) {
    if (event.name !== "PEER_RESPONSE") continue;
    for (const peerId of [event.from, ...event.closer.map(({ id }) => id)]) peerIds.add(peerId.toString());
  }
  return peerIds;
}
