/**
 * The behaviour of libp2p itself, without our workarounds. If one of these tests fails after an upgrade, libp2p has
 * changed: the workaround of that name in `src/libp2p/workarounds` can perhaps be removed.
 */
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { circuitRelayTransport } from "@libp2p/circuit-relay-v2";
import { serviceCapabilities, type ConnectionGater, type MultiaddrConnection, type Transport } from "@libp2p/interface";
import { noise } from "@libp2p/noise";
import { tcp } from "@libp2p/tcp";
import { webSockets } from "@libp2p/websockets";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p, type Libp2p, type Libp2pOptions } from "libp2p";
import { afterEach, expect, test } from "vitest";
import { WebSocket } from "ws";

const LOOPBACK = "/ip4/127.0.0.1/tcp/0";
const nodes: Libp2p[] = [];

afterEach(async () => {
  await Promise.all(nodes.splice(0).map(async (node) => node.stop()));
});

async function startNode(options: Libp2pOptions = {}): Promise<Libp2p> {
  const node = await createLibp2p({
    addresses: { listen: [LOOPBACK] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    ...options,
  });
  nodes.push(node);
  return node;
}

const addressOf = (node: Libp2p) => node.getMultiaddrs()[0] ?? multiaddr(LOOPBACK);
const portOf = (node: Libp2p) => Number(/\/tcp\/(\d+)/.exec(addressOf(node).toString())?.[1]);

/** Shows the raw connections of a node that its gater is asked about. */
function rawConnections(): { readonly gater: ConnectionGater; readonly seen: MultiaddrConnection[] } {
  const seen: MultiaddrConnection[] = [];
  const gater: ConnectionGater = {
    denyInboundConnection: (connection) => seen.push(connection) === 0,
    denyOutboundConnection: (_peerId, connection) => seen.push(connection) === 0,
  };
  return { gater, seen };
}

test("direct-dials: `dial` returns the same connection for every address of a peer", async () => {
  const server = await startNode({ addresses: { listen: [LOOPBACK, LOOPBACK] } });
  const client = await startNode();
  const [first, second] = server.getMultiaddrs();
  if (first === undefined || second === undefined) throw new Error("the server listens on two ports");
  expect(first.equals(second)).toBe(false);
  const connections = await Promise.all([client.dial(first), client.dial(second)]);
  expect(connections[0].id).toBe(connections[1].id);
});

test("own-addresses: libp2p does not report a public address that no peer has confirmed", async () => {
  const transportWithPublicAddress = (components: Parameters<ReturnType<typeof tcp>>[0]): Transport => {
    const transport = tcp()(components);
    const createListener = transport.createListener.bind(transport);
    transport.createListener = (options) =>
      Object.assign(createListener(options), { getAddrs: () => [multiaddr("/ip4/203.0.114.7/tcp/7600")] });
    return transport;
  };
  const node = await startNode({ transports: [transportWithPublicAddress] });
  expect(node.getMultiaddrs()).toEqual([]);
});

test("own-addresses: libp2p starts when it cannot listen on IPv6 but can on IPv4", async () => {
  // An address for documentation, which no machine has.
  const node = await startNode({ addresses: { listen: [LOOPBACK, "/ip6/2001:db8::1/tcp/0"] } });
  expect(node.getMultiaddrs()).toHaveLength(1);
});

test("incoming-handshakes: silent connections keep other peers out", async () => {
  const { gater, seen } = rawConnections();
  const server = await startNode({
    connectionGater: gater,
    connectionManager: { maxIncomingPendingConnections: 2 },
  });
  const silent = [connect(portOf(server), "127.0.0.1"), connect(portOf(server), "127.0.0.1")];
  await expect.poll(() => seen.length).toBe(2);
  const client = await startNode();
  await expect(client.dial(addressOf(server))).rejects.toThrow("ECONNRESET");
  for (const socket of silent) socket.destroy();
});

test("raw-connections: the gater does not see an outgoing connection to an address without a peer id", async () => {
  const server = await startNode();
  const { gater, seen } = rawConnections();
  const client = await startNode({ connectionGater: gater });
  await client.dial(addressOf(server).decapsulate("/p2p"));
  expect(seen).toEqual([]);
});

const hasNamespaces = spawnSync("unshare", ["--net", "ip", "link"]).status === 0;
if (!hasNamespaces) console.log("stranded-sockets skipped: it needs root, `unshare` and `ip`");

test.skipIf(!hasNamespaces)("stranded-sockets: a connection stays open when its local address is gone", async () => {
  const program = fileURLToPath(new URL("../programs/lost-address.ts", import.meta.url));
  const { stdout } = await promisify(execFile)("unshare", ["--net", process.execPath, program]);
  expect(stdout.trim()).toBe("open");
});

test("shared-ports: libp2p closes a connection that begins with TLS", async () => {
  const socket = connect(portOf(await startNode()), "127.0.0.1");
  socket.write(Uint8Array.of(0x16, 3, 1, 0, 40, ...new Uint8Array(40)));
  socket.on("error", () => {}).resume();
  await new Promise((resolve) => socket.once("close", resolve));
  expect(socket.bytesRead).toBe(0);
});

test("web-sockets: libp2p reads a large message of a peer that has not authenticated", async () => {
  const { gater, seen } = rawConnections();
  const listen = [`${LOOPBACK}/ws`];
  const node = await startNode({ addresses: { listen }, transports: [webSockets()], connectionGater: gater });
  const stranger = new WebSocket(`ws://127.0.0.1:${portOf(node)}`).on("error", () => {});
  await once(stranger, "open");
  await expect.poll(() => seen.length).toBe(1);
  const received = once(seen[0], "message");
  stranger.send(new Uint8Array(2 ** 21));
  const [{ data }] = await received;
  expect(data.byteLength).toBe(2 ** 21);
  stranger.terminate();
});

test("relays: a node does not start while its relay is down, so it cannot wait for the relay", async () => {
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const { port } = closed.address() as AddressInfo;
  closed.close();
  const relay = `/ip4/127.0.0.1/tcp/${port}/p2p/12D3KooWGyWNaSeqmWSdx1rdeGKkWtnbAhwnFhnLkU2Wh9ZMRQKj/p2p-circuit`;
  const started = startNode({
    addresses: { listen: [relay] },
    transports: [tcp(), circuitRelayTransport()],
    // The relay transport requires the service `identify`, which this test does not reach.
    services: { identify: () => ({ [serviceCapabilities]: ["@libp2p/identify"] }) },
  });
  await expect(started).rejects.toThrow("failed to be listened on");
});
