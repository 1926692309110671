/** The DHT on real sockets of the loopback interface. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import type { PeerId } from "@aspenjs/ports";
import { SigningKey } from "@aspenjs/protocol";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { beforeAll, describe, expect, test, type TestContext } from "vitest";
import { AnnouncementBook } from "../src/announcements/announcement-book.ts";
import { signAnnouncement } from "../src/announcements/announcement.ts";
import { RECORD_NAMESPACE } from "../src/libp2p/announcement-record.ts";
import { DhtDiscovery } from "../src/libp2p/dht-discovery.ts";
import { DhtNode } from "../src/libp2p/dht-node.ts";
import { limits } from "../src/limits.ts";
import { discoveryCases } from "../src/testing/discovery-cases.ts";
import { eventually, FoundPeers } from "../src/testing/discovery-harness.ts";
import { advertisingHarness } from "./advertising-harness.ts";
import { createFastClock } from "./fast-clock.ts";
import { succeeds, until } from "./until.ts";

const CLUSTER = "c1";
const NETWORK_KEY = randomBytes(32);
const LOOPBACK = ["/ip4/127.0.0.1/tcp/0"];
const clock = createFastClock();
const random = createSystemRandom();

let privateKeys: readonly Uint8Array[];
let peerIds: readonly PeerId[];

beforeAll(async () => {
  const identities = await Promise.all(Array.from({ length: 4 }, () => generateIdentity()));
  privateKeys = identities.map(({ privateKey }) => privateKey);
  peerIds = identities.map(({ peerId }) => peerId);
});

const keyOf = (index: number): Uint8Array => privateKeys[index] ?? new Uint8Array();
const idOf = (index: number): PeerId => peerIds[index] ?? "";
const addressesOf = (index: number): readonly string[] => [`/ip4/10.0.0.${index}/tcp/7600`];

/** Nodes and discoveries of one test, which are stopped at its end. The tests run at the same time. */
class DhtNetwork {
  readonly #running: { stop(): Promise<void> }[] = [];

  constructor({ onTestFinished }: TestContext) {
    onTestFinished(async () => {
      await Promise.all(this.#running.map((each) => each.stop()));
    });
  }

  createDiscovery(
    index: number,
    entrances: readonly string[],
    networkKey: Uint8Array = NETWORK_KEY,
    newClusterId?: string,
  ) {
    const clusterId = newClusterId ?? CLUSTER;
    const discovery = new DhtDiscovery({
      privateKey: keyOf(index),
      clusterId,
      isWithoutCluster: () => newClusterId !== undefined,
      networkKey,
      listen: LOOPBACK,
      entrances,
      book: new AnnouncementBook({ clusterId, clock }),
      clock,
      random,
      logger: SILENT_LOGGER,
    });
    this.#running.push(discovery);
    return discovery;
  }

  async startDiscovery(index: number, entrances: readonly string[] = [], networkKey?: Uint8Array) {
    const found = new FoundPeers();
    const discovery = this.createDiscovery(index, entrances, networkKey);
    discovery.setOwnAddresses(addressesOf(index));
    await discovery.start(found.listener);
    return { discovery, found };
  }

  async startNode(index: number, handshakeTimeoutMs?: number): Promise<DhtNode> {
    const options = { privateKey: keyOf(index), clusterId: CLUSTER, networkKey: NETWORK_KEY, listen: LOOPBACK };
    const node = await DhtNode.start(options, handshakeTimeoutMs);
    this.#running.push(node);
    return node;
  }

  /** Starts a node that stores and sends any record. An ordinary node refuses to publish a forgery. */
  async startForger(index: number): Promise<DhtNode> {
    let components;
    const services = { spy: (given) => ({ components: (components = given) }) };
    const options = { privateKey: keyOf(index), clusterId: CLUSTER, networkKey: NETWORK_KEY, listen: LOOPBACK };
    const node = await DhtNode.start({ ...options, services });
    this.#running.push(node);
    components.components.dht.validators[RECORD_NAMESPACE] = () => {};
    return node;
  }
}

/** BLAKE3 of no bytes. */
const CID = "bafkr4ifpcne3t5pzugtkaqcn5i3nzskjtpfslsnnyejlpte2spfoihzsmi";

const soon = (): AbortSignal => AbortSignal.timeout(10_000);

describe.concurrent("the DHT", { timeout: 120_000 }, () => {
  for (const { name, run } of discoveryCases) {
    test(name, async (context) => {
      const network = new DhtNetwork(context);
      const hub = network.createDiscovery(0, []);
      await hub.start(() => {});
      const harness = advertisingHarness(clock, (peerId) =>
        network.createDiscovery(peerIds.indexOf(peerId), hub.entrances),
      );
      await run({ ...harness, peers: { seeker: idOf(1), first: idOf(2), second: idOf(3) } });
    });
  }

  test("a node without the network key finds no member, and no member finds it (DT1)", async (context) => {
    const network = new DhtNetwork(context);
    const hub = await network.startDiscovery(0);
    const { entrances } = hub.discovery;
    const outsider = await network.startDiscovery(1, entrances, randomBytes(32));
    const members = [await network.startDiscovery(2, entrances), await network.startDiscovery(3, entrances)];
    await eventually(clock, "the members find each other", () => {
      return [hub, ...members].every(({ found }) => new Set(found.all.map(({ peerId }) => peerId)).size >= 2);
    });
    expect(outsider.found.all).toEqual([]);
    expect([hub, ...members].flatMap(({ found }) => found.all).filter(({ peerId }) => peerId === idOf(1))).toEqual([]);
  });

  test("a node without a cluster finds a peer that has the network key and another cluster id (DT6)", async (context) => {
    const network = new DhtNetwork(context);
    const member = await network.startDiscovery(0);
    const empty = network.createDiscovery(1, member.discovery.entrances, NETWORK_KEY, "other");
    const found = new FoundPeers();
    expect(empty.hasTriedEntrances).toBe(false);
    await empty.start(found.listener);
    await eventually(clock, "the member is found", () => found.all.length > 0);
    expect(found.all[0]).toMatchObject({ peerId: idOf(0), addresses: addressesOf(0) });
    expect(empty).toMatchObject({ hasTriedEntrances: true, otherClusterId: CLUSTER });
    expect(member.found.all).toEqual([]);
  });

  test("finds the nodes that have some content, with their addresses", async (context) => {
    const network = new DhtNetwork(context);
    const hub = await network.startDiscovery(0);
    const { entrances } = hub.discovery;
    const provider = await network.startDiscovery(1, entrances);
    const seeker = await network.startDiscovery(2, entrances);
    await until(() => provider.discovery.provide(CID));
    await until(async () => {
      for await (const found of seeker.discovery.findProviders(CID)) {
        // Reading the addresses may fail on a busy machine.
        if (found.addresses.length === 0) return false;
        expect(found).toEqual({ peerId: idOf(1), addresses: addressesOf(1) });
        return true;
      }
      return false;
    });
  });

  test("a node has no content for others before they can find its addresses", async (context) => {
    const network = new DhtNetwork(context);
    const hub = await network.startDiscovery(0);
    // The node publishes its addresses after it has waited for this server, which answers nothing.
    const silent = createServer(() => {}).listen(0, "127.0.0.1");
    await once(silent, "listening");
    context.onTestFinished(() => void silent.close());
    const { port } = silent.address() as AddressInfo;
    const provider = await network.startDiscovery(1, [...hub.discovery.entrances, `/ip4/127.0.0.1/tcp/${port}`]);
    await until(() => provider.discovery.provide(CID));
    for await (const { addresses } of hub.discovery.findProviders(CID)) expect(addresses).toEqual(addressesOf(1));
  });

  test("connections without the network key are closed, and members can connect meanwhile (DT1)", async (context) => {
    const network = new DhtNetwork(context);
    const hub = await network.startNode(0, 2_000);
    const [address = ""] = hub.addresses;
    const port = Number(/\/tcp\/(\d+)/.exec(address)?.[1]);
    const open = new Set<number>();
    const sockets = Array.from({ length: 2 * limits.dhtHandshakesMax }, (_, position) =>
      connect(port, "127.0.0.1")
        .on("connect", () => open.add(position))
        .on("close", () => open.delete(position))
        .on("error", () => {}),
    );
    // The other half sends nothing.
    for (const socket of sockets.slice(limits.dhtHandshakesMax)) socket.write(randomBytes(256));
    await eventually(clock, "they are connected", () => open.size > 0);
    const member = await network.startNode(1);
    await until(() => succeeds(member.connect(address, soon())));
    await eventually(clock, "they are closed", () => open.size === 0);
    for (const socket of sockets) socket.destroy();
  });

  test("stores only announcements that the peer of their key has signed for this cluster (DT2)", async (context) => {
    const network = new DhtNetwork(context);
    const [keeper, writer, reader] = [
      await network.startNode(0),
      await network.startForger(1),
      await network.startNode(3),
    ];
    for (const node of [writer, reader]) await until(() => succeeds(node.connect(keeper.addresses[0] ?? "", soon())));
    const key = SigningKey.fromIdentity(keyOf(2));
    const statement = (host: number) => ({
      sequence: clock.wallMs(),
      expiresAtWallMs: clock.wallMs() + 600_000,
      addresses: addressesOf(host),
    });
    const announcement = signAnnouncement(statement(2), key, CLUSTER);
    // New nodes need a moment until they are in each other's routing table.
    await until(async () => {
      await writer.publish(idOf(2), announcement, soon());
      return (await reader.announcementOf(idOf(2), soon())) !== undefined;
    });
    for (const forgery of [
      signAnnouncement(statement(66), SigningKey.fromIdentity(keyOf(1)), CLUSTER),
      signAnnouncement(statement(66), key, "another cluster"),
    ]) {
      await writer.publish(idOf(2), forgery, soon());
      expect(await reader.announcementOf(idOf(2), soon())).toEqual(announcement);
    }
  });
});
