import type { PeerDiscovery, PeerId } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";
import { SAMPLE_PEERS, type DiscoveryHarness } from "../src/testing/discovery-harness.ts";

/** A harness for sources that report their own addresses: each placed peer has a source of its own. */
export function advertisingHarness(
  clock: Clock,
  createDiscovery: (peerId: PeerId) => PeerDiscovery | Promise<PeerDiscovery>,
): DiscoveryHarness {
  const placed = new Map<PeerId, PeerDiscovery>();
  return {
    clock,
    peers: SAMPLE_PEERS,
    create: async (peerId) => createDiscovery(peerId),
    place: async (peerId, addresses) => {
      const known = placed.get(peerId);
      const discovery = known ?? (await createDiscovery(peerId));
      discovery.setOwnAddresses(addresses);
      if (known !== undefined) return;
      placed.set(peerId, discovery);
      await discovery.start(() => {});
    },
    close: async () => {
      for (const discovery of placed.values()) await discovery.stop();
    },
  };
}
