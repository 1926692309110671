/**
 * The behaviour of libp2p itself, without our workarounds. If one of these tests fails after an upgrade, libp2p has
 * changed: the workaround of that name in `src/libp2p/workarounds` can perhaps be removed. Where no other suite tests the
 * effect of a workaround, a second test does.
 */
import { randomBytes } from "node:crypto";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { identify } from "@libp2p/identify";
import type { Connection } from "@libp2p/interface";
import { kadDHT, passthroughMapper } from "@libp2p/kad-dht";
import { noise } from "@libp2p/noise";
import { ping } from "@libp2p/ping";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { MemoryDatastore } from "datastore-core";
import { Key } from "interface-datastore";
import { createLibp2p, type ServiceFactoryMap } from "libp2p";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { DhtNode } from "../src/libp2p/dht-node.ts";
import { BootstrapConnections } from "../src/libp2p/workarounds/bootstrap-connections.ts";
import { confirmOwnAddresses } from "../src/libp2p/workarounds/own-addresses.ts";
import { limits } from "../src/limits.ts";
import { succeeds, until } from "./until.ts";

const NAMESPACE = "test";
const KEY = new TextEncoder().encode(`/${NAMESPACE}/key`);
const VALUE = Uint8Array.of(1, 2, 3);

function createNode() {
  return createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: {
      identify: identify(),
      ping: ping(),
      dht: kadDHT({
        clientMode: false,
        peerInfoMapper: passthroughMapper,
        allowQueryWithZeroPeers: true,
        initialQuerySelfInterval: 0,
        validators: { [NAMESPACE]: async () => {} },
        selectors: { [NAMESPACE]: () => 0 },
      }),
    },
  });
}

type Node = Awaited<ReturnType<typeof createNode>>;

let nodes: readonly Node[];
let reader: Node;
let near: Node;
let far: Node;

/** The reader knows `near`, which knows `far`. */
beforeAll(async () => {
  nodes = await Promise.all([createNode(), createNode(), createNode()]);
  [reader, near, far] = nodes as [Node, Node, Node];
  // The first query waits until the node has searched for itself, which would otherwise connect it to more nodes later.
  for (const node of nodes) await canQuery(node, node);
  await connectDhts(near, far);
  await connectDhts(reader, near);
});

afterAll(async () => {
  await Promise.all(nodes.map(async (node) => node.stop()));
});

/** Connects two nodes, and waits until each has the other one in its routing table. */
async function connectDhts(left: Node, right: Node): Promise<void> {
  await left.dial(right.getMultiaddrs());
  await until(() => canQuery(left, right));
  await until(() => canQuery(right, left));
}

async function canQuery(from: Node, to: Node): Promise<boolean> {
  for await (const event of from.services.dht.getClosestPeers(to.peerId.toMultihash().bytes)) {
    if (event.name === "PEER_RESPONSE" && event.from.equals(to.peerId)) return true;
  }
  return false;
}

test("bounded-datastore: libp2p's datastore has no limit", async () => {
  const store = new MemoryDatastore();
  const keys = Array.from({ length: limits.dhtEntriesMax + 1 }, (_, index) => new Key(`/${index}`));
  for (const key of keys) await store.put(key, VALUE);
  expect(keys.filter((key) => store.has(key) === true)).toHaveLength(keys.length);
});

test("nearby-peers: `getClosestPeers` leaves out peers that are farther away than the one that named them", async () => {
  const named = new Set<string>();
  const returned = new Set<string>();
  // `near` is at distance 0 from this target, so every other peer is farther away.
  for await (const event of reader.services.dht.getClosestPeers(near.peerId.toMultihash().bytes)) {
    if (event.name === "PEER_RESPONSE") for (const { id } of event.closer) named.add(id.toString());
    if (event.name === "FINAL_PEER") returned.add(event.peer.id.toString());
  }
  expect(named).toContain(far.peerId.toString());
  expect([...returned]).toEqual([near.peerId.toString()]);
});

test("first-record: `get` returns a value only after all answers", async () => {
  for (const node of [near, far]) for await (const _ of node.services.dht.put(KEY, VALUE));
  const events: string[] = [];
  for await (const event of reader.services.dht.get(KEY)) {
    if (event.name === "VALUE") events.push("value");
    if (event.name === "PEER_RESPONSE" && event.record !== undefined) events.push("record");
  }
  expect(events.at(-1)).toBe("value");
  expect(events.indexOf("value")).toBeGreaterThan(0);
});

test("bootstrap-connections: every dial of an address without a peer id opens a connection", async () => {
  const [address] = near.getMultiaddrs();
  const withoutPeerId = address?.decapsulate("/p2p");
  if (withoutPeerId === undefined) throw new Error("a node that listens has an address");
  await reader.dial(withoutPeerId);
  let openedCount = 0;
  reader.addEventListener("connection:open", () => (openedCount += 1));
  await reader.dial(withoutPeerId);
  expect(openedCount).toBe(1);
});

test("bootstrap-connections: the workaround dials again only after the connection has ended", async () => {
  const address = near.getMultiaddrs()[0]?.decapsulate("/p2p").toString() ?? "";
  const connections = new BootstrapConnections(reader);
  const signal = AbortSignal.timeout(10_000);
  await connections.ensure(address, signal);
  let openedCount = 0;
  reader.addEventListener("connection:open", () => (openedCount += 1));
  await connections.ensure(address, signal);
  expect(openedCount).toBe(0);
  await reader.hangUp(near.peerId);
  await connections.ensure(address, signal);
  expect(openedCount).toBe(1);
});

/** Makes the monitors of the nodes that `connect` starts check its connection while a ping is under way. */
async function statusAfterTwoPings(connect: () => Promise<Connection>): Promise<string> {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const connection = await connect();
  // The DHT's own ping may still be under way.
  await until(() => succeeds(connection.newStream("/ipfs/ping/1.0.0")));
  vi.advanceTimersByTime(10_000);
  vi.useRealTimers();
  await until(() => connection.status !== "open" || connection.rtt !== undefined);
  return connection.status;
}

test("connection-monitor: libp2p closes a connection whose peer is being pinged", async () => {
  const status = await statusAfterTwoPings(async () => {
    const node = await createNode();
    onTestFinished(() => node.stop());
    return node.dial(far.getMultiaddrs());
  });
  expect(status).toBe("aborted");
});

test("connection-monitor: a node of the DHT keeps that connection", async () => {
  const status = await statusAfterTwoPings(async () => {
    const opened = Promise.withResolvers<Connection>();
    const services: ServiceFactoryMap = {
      observer: ({ events }) => {
        events.addEventListener("connection:open", ({ detail }) => opened.resolve(detail));
        return {};
      },
    };
    const options = { clusterId: "c1", networkKey: randomBytes(32), listen: ["/ip4/127.0.0.1/tcp/0"] };
    const peer = await DhtNode.start({ ...options, ...(await generateIdentity()) });
    const node = await DhtNode.start({ ...options, ...(await generateIdentity()), services });
    onTestFinished(() => Promise.all([node.stop(), peer.stop()]).then(() => {}));
    await until(() => succeeds(node.connect(peer.addresses[0] ?? "", AbortSignal.timeout(10_000))));
    return opened.promise;
  });
  expect(status).toBe("open");
});

/** What a node that listens on one address tells others, as if that were a public address. Nothing dials it. */
async function toldAddresses(workaround?: ReturnType<typeof confirmOwnAddresses>): Promise<readonly string[]> {
  const publicTcp = (...given: Parameters<ReturnType<typeof tcp>>) => {
    const transport = tcp()(...given);
    const createListener = transport.createListener.bind(transport);
    transport.createListener = (options) => {
      const listener = createListener(options);
      listener.getAddrs = () => [multiaddr("/ip4/8.8.4.4/tcp/7600")];
      return listener;
    };
    return transport;
  };
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [publicTcp],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: workaround === undefined ? {} : { ownAddresses: workaround },
  });
  const told = node.getMultiaddrs().map((address) => address.decapsulate("/p2p").toString());
  await node.stop();
  return told;
}

test("own-addresses: libp2p does not tell others a public address that no peer has confirmed", async () => {
  expect(await toldAddresses()).toEqual([]);
});

test("own-addresses: the workaround tells others every address that the node listens on", async () => {
  expect(await toldAddresses(confirmOwnAddresses(SILENT_LOGGER))).toEqual(["/ip4/8.8.4.4/tcp/7600"]);
});
