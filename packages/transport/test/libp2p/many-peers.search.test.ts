/** Connects one endpoint to as many peers as it may desire. The seed selects the addresses of each peer. */
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { limits, type Endpoint } from "@aspenjs/tls/internal";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { OPEN_GATE, eventually } from "@aspenjs/tls/internal/testing";

const TCP = "/ip4/127.0.0.1/tcp/0";
const WEB_SOCKET = `${TCP}/ws`;

async function start(listen: readonly string[]): Promise<Endpoint> {
  const endpoint = await createLibp2pTransport({ listen, gate: OPEN_GATE });
  await endpoint.start();
  return endpoint;
}

test("an endpoint has one session with each of its desired peers", async () => {
  await searchSeeds(async (seed) => {
    const random = new SeededRandom(seed);
    const hub = await start([]);
    const events: string[] = [];
    hub.onPeerEvent(({ kind }) => events.push(kind));
    const peers: Endpoint[] = [];
    while (peers.length < limits.desiredPeersMax) {
      peers.push(await start(random.pick([[TCP], [WEB_SOCKET], [TCP, WEB_SOCKET]])));
    }
    hub.setDesiredPeers(peers.map(({ localPeerId, addresses }) => ({ peerId: localPeerId, addresses })));
    await eventually(createSystemClock(), () => hub.connectedPeers.length === peers.length, 120_000);
    expect(events).toEqual(peers.map(() => "connected"));
    await Promise.all([hub, ...peers].map((endpoint) => endpoint.stop()));
  });
});
