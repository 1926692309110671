import { once } from "node:events";
import { createServer, type AddressInfo, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { contactOfFailure } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { multiaddr } from "@multiformats/multiaddr";
import { afterEach, describe, expect, test } from "vitest";
import { limits, type Endpoint, type TransportLimits } from "@aspenjs/tls/internal";
import { assertListenAddresses } from "../../src/libp2p/addresses.ts";
import { createLibp2pTransport } from "../../src/libp2p/create-libp2p-transport.ts";
import { createSystemClock } from "@aspenjs/runtime/system";
import { OwnAddresses } from "../../src/libp2p/workarounds/own-addresses.ts";
import { OPEN_GATE, PROMPT } from "@aspenjs/tls/internal/testing";

const PEER_ID = "12D3KooWGyWNaSeqmWSdx1rdeGKkWtnbAhwnFhnLkU2Wh9ZMRQKj";
const OTHER_PEER_ID = "12D3KooWGaF14VargCPvXrHSwnmmjzWJ7u1uraNo7UmpwF72Nh1A";
const TCP = "/ip4/127.0.0.1/tcp/0";
const WEB_SOCKET = `${TCP}/ws`;
const hasIp6 = Object.values(networkInterfaces()).some((addresses) =>
  addresses?.some(({ address }) => address === "::1"),
);
if (!hasIp6) console.log("IPv6 skipped: this machine has no ::1");
const clock = createSystemClock();
const endpoints: Endpoint[] = [];
const servers: Server[] = [];

async function start(...listen: readonly string[]): Promise<Endpoint> {
  return startWith({}, ...listen);
}

async function startWith(bounds: Partial<TransportLimits>, ...listen: readonly string[]): Promise<Endpoint> {
  const endpoint = await createLibp2pTransport({ listen, gate: OPEN_GATE, limits: bounds });
  endpoints.push(endpoint);
  await endpoint.start();
  return endpoint;
}

/** A port that accepts connections and sends nothing. */
async function startSilentServer(): Promise<string> {
  const server = createServer(() => {}).listen(0, "127.0.0.1");
  servers.push(server);
  await once(server, "listening");
  return `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`;
}

afterEach(async () => {
  await Promise.all(endpoints.splice(0).map((endpoint) => endpoint.stop()));
  for (const server of servers.splice(0)) server.close();
});

describe("addresses to listen on", () => {
  test.each([
    "/ip4/0.0.0.0/tcp/7600",
    "/ip6/::1/tcp/0",
    "/ip4/127.0.0.1/tcp/7601/ws",
    "/dns4/node-1.example.org/tcp/7600",
    `/ip4/10.0.0.1/tcp/7600/p2p/${PEER_ID}/p2p-circuit`,
  ])("%s is accepted", (address) => {
    expect(() => assertListenAddresses([address])).not.toThrow();
  });

  test.each([
    ["localhost:7600", "is not a multiaddr"],
    ["/ip4/127.0.0.1/udp/7600", "nothing can listen on"],
    ["/ip4/127.0.0.1/ws", "nothing can listen on"],
    ["/ip4/127.0.0.1/tcp/7600/p2p-circuit", "nothing can listen on"],
    ["/ip4/127.0.0.1/tcp/443/tls/ws", "let a proxy in front of the port do TLS"],
  ])("%s is refused before the start", async (address, reason) => {
    const refused = createLibp2pTransport({ listen: [address], gate: OPEN_GATE });
    await expect(refused).rejects.toThrow(reason);
    await expect(refused).rejects.toBeInstanceOf(AspenError);
  });

  test("too many relays are refused", () => {
    const listen = [PEER_ID, OTHER_PEER_ID].map((peerId) => `/ip4/10.0.0.1/tcp/7600/p2p/${peerId}/p2p-circuit`);
    expect(() => assertListenAddresses(listen, 2)).not.toThrow();
    expect(() => assertListenAddresses(listen, 1)).toThrow("at 1 relays at most");
  });
});

describe("own addresses", () => {
  test("`announce` replaces the addresses that the endpoint listens on", async () => {
    const announce = ["/ip4/203.0.113.7/tcp/17600", "/dns4/node-1.example.org/tcp/7600"];
    const endpoint = await createLibp2pTransport({ listen: [TCP], announce, gate: OPEN_GATE });
    endpoints.push(endpoint);
    await endpoint.start();
    expect(endpoint.addresses).toEqual(announce.map((address) => `${address}/p2p/${endpoint.localPeerId}`));
    await expect(createLibp2pTransport({ listen: [], announce: ["here"], gate: OPEN_GATE })).rejects.toThrow(
      '"here" is not a multiaddr',
    );
  });

  test("loopback addresses come last, and the others keep their order", () => {
    const listening = ["/ip4/127.0.0.1/tcp/1", "/ip4/10.0.0.7/tcp/1", "/ip6/::1/tcp/1", "/ip4/10.0.0.2/tcp/1"];
    const addressesAt = (...addresses: readonly string[]) => {
      const known = addresses.map((address) => ({ multiaddr: multiaddr(address), type: "transport", verified: true }));
      const addressManager = { getListenAddrs: () => [], getAddressesWithMetadata: () => known };
      return new OwnAddresses({ peerId: PEER_ID, addressManager }, []).all;
    };
    expect(addressesAt(...listening)).toEqual([1, 3, 0, 2].map((index) => `${listening[index]}/p2p/${PEER_ID}`));
    expect(addressesAt("/ip4/127.0.0.1/tcp/1")).toEqual([`/ip4/127.0.0.1/tcp/1/p2p/${PEER_ID}`]);
  });

  test("an endpoint that listens on a host name reports the name", async () => {
    const server = await start("/dns4/localhost/tcp/0");
    expect(server.addresses).toEqual([expect.stringMatching(/^\/dns4\/localhost\/tcp\/\d+\/p2p\//)]);
  });
});

describe("an endpoint with several addresses", () => {
  test.skipIf(!hasIp6)("is reachable on IPv6 alongside the same port on IPv4", async () => {
    const overIp4 = await start(TCP);
    const port = overIp4.addresses[0]?.split("/")[4];
    const overIp6 = await start(`/ip6/::1/tcp/${port}`);
    const client = await start();
    for (const server of [overIp4, overIp6]) {
      expect(await client.connect(server.addresses[0] ?? "", PROMPT)).toBe(server.localPeerId);
    }
  });

  test("is reachable at each of them, with one session per peer", async () => {
    const server = await start(TCP, WEB_SOCKET);
    expect(
      server.addresses.map((address) => address.replace(/\d+(?=\/(ws|p2p))/, "PORT").replace(/p2p.*/, "")),
    ).toEqual(["/ip4/127.0.0.1/tcp/PORT/", "/ip4/127.0.0.1/tcp/PORT/ws/"]);
    for (const address of server.addresses) {
      const client = await start();
      expect(await client.connect(address, PROMPT)).toBe(server.localPeerId);
    }
    const client = await start();
    const events: string[] = [];
    client.onPeerEvent(({ kind }) => events.push(kind));
    await Promise.all(server.addresses.map((address) => client.connect(address, PROMPT)));
    expect([client.connectedPeers, events]).toEqual([[server.localPeerId], ["connected"]]);
  });

  test("is connected at the address that works, when others refuse or cannot be dialled", async () => {
    const server = await start(WEB_SOCKET);
    const client = await start();
    const connected = Promise.withResolvers<void>();
    client.onPeerEvent(() => connected.resolve());
    const addresses = ["/ip4/127.0.0.1/udp/1/quic-v1", "/ip4/127.0.0.1/tcp/1", ...server.addresses];
    client.setDesiredPeers([{ peerId: server.localPeerId, addresses }]);
    await connected.promise;
    expect(client.connectedPeers).toEqual([server.localPeerId]);
  });

  test("is connected behind silent addresses long before their timeout (TD4)", async () => {
    const server = await start(TCP);
    const client = await start();
    const connected = Promise.withResolvers<void>();
    client.onPeerEvent(() => connected.resolve());
    const silent = [await startSilentServer(), await startSilentServer()];
    const startMs = clock.nowMs();
    client.setDesiredPeers([{ peerId: server.localPeerId, addresses: [...silent, ...server.addresses] }]);
    await connected.promise;
    const tookMs = clock.nowMs() - startMs;
    expect(tookMs).toBeGreaterThanOrEqual(2 * limits.addressHeadStartMs - 2);
    expect(tookMs).toBeLessThan(limits.connectTimeoutMs);
  });

  test("is probed at each address separately, even at the same time", async () => {
    const server = await start(TCP, WEB_SOCKET);
    const client = await startWith({ connectTimeoutMs: 1_000 });
    const suffix = `/p2p/${server.localPeerId}`;
    const [direct = "", webSocket = ""] = server.addresses;
    const addresses = [`/ip4/127.0.0.1/tcp/1${suffix}`, direct, `${await startSilentServer()}${suffix}`, webSocket];
    const contacts = addresses.map((address) =>
      client.probe(address, PROMPT).then(
        (peerId) => peerId === server.localPeerId,
        (error: unknown) => contactOfFailure(error),
      ),
    );
    expect(await Promise.all(contacts)).toEqual(["refused", true, "silent", true]);
  });

  test("counts the connections of all its transports together", async () => {
    const connectionsMax = 3;
    const server = await startWith({ connectionsMax }, TCP, WEB_SOCKET);
    const clients = await Promise.all(Array.from({ length: 5 }, () => start()));
    let refusedCount = 0;
    for (const [index, client] of clients.entries()) {
      const address = server.addresses[index % 2] ?? "";
      await client.connect(address, PROMPT).catch(() => (refusedCount += 1));
    }
    expect([server.connectedPeers.length, refusedCount]).toEqual([connectionsMax, clients.length - connectionsMax]);
    expect(server.connectedPeers).toContain(clients[0]?.localPeerId);
  });

  test("does not start when one of its addresses is taken", async () => {
    const taken = await startSilentServer();
    for (const address of [taken, `${taken}/ws`]) {
      const cause = await start(TCP, address).catch((error: AspenError) => error.cause);
      expect(String(cause)).toContain(address);
    }
  });

  test("does not start when it cannot listen on IPv6", async () => {
    // An address for documentation, which no machine has.
    const missing = "/ip6/2001:db8::1/tcp/0";
    const cause = await start(TCP, missing).catch((error: AspenError) => error.cause);
    expect(String(cause)).toContain(missing);
  });
});
