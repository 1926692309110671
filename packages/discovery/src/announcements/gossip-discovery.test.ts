/** Gossip between nodes over the in-memory transport, which sends the same frames as the real one. */
import type { PeerId, Transport } from "@aspenjs/ports";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom, type VirtualClock } from "@aspenjs/runtime/deterministic";
import type { SigningKey } from "@aspenjs/protocol";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { describe, expect, test } from "vitest";
import { advertisingHarness } from "../../test/advertising-harness.ts";
import { sampleKey } from "../../test/sample-keys.ts";
import { limits } from "../limits.ts";
import { discoveryCases } from "../testing/discovery-cases.ts";
import { FoundPeers, type DiscoveryHarness } from "../testing/discovery-harness.ts";
import { AnnouncementBook } from "./announcement-book.ts";
import { signAnnouncement } from "./announcement.ts";
import { ANNOUNCEMENT_PROTOCOL, GossipDiscovery } from "./gossip-discovery.ts";

const CLUSTER = "c1";
const PROMPT = { deadlineMs: 5_000 };
const OPEN_GATE = { mayConnect: () => true, mayUse: () => true };

interface GossipNode {
  readonly key: SigningKey;
  readonly transport: Transport;
  readonly book: AnnouncementBook;
  readonly discovery: GossipDiscovery;
  readonly found: FoundPeers;
}

class GossipNetwork {
  readonly clock: VirtualClock = createVirtualClock();
  readonly #random = new SeededRandom(7);
  readonly #network = createMemoryNetwork({ clock: this.clock, random: this.#random });
  readonly nodes: GossipNode[] = [];

  async add(key: SigningKey, mayHear: (peerId: PeerId) => boolean = () => true): Promise<GossipNode> {
    const { clock } = this;
    const transport = this.#network.createTransport(`${key.peerId}-${this.nodes.length}`, { gate: OPEN_GATE });
    const book = new AnnouncementBook({ clusterId: CLUSTER, clock });
    const discovery = new GossipDiscovery({
      transport,
      book,
      key,
      clusterId: CLUSTER,
      mayHear,
      clock,
      random: this.#random,
      logger: SILENT_LOGGER,
    });
    const node = { key, transport, book, discovery, found: new FoundPeers() };
    this.nodes.push(node);
    await transport.start();
    return node;
  }

  async connect(from: GossipNode, to: GossipNode): Promise<void> {
    const [address = ""] = to.transport.addresses;
    await this.clock.settle(from.transport.connect(address, PROMPT));
  }

  async stop(): Promise<void> {
    for (const { discovery, transport } of this.nodes) {
      await discovery.stop();
      await this.clock.settle(transport.stop());
    }
  }
}

const [alice, bob, carol] = [sampleKey(1), sampleKey(2), sampleKey(3)];
const addressOf = (host: number): string => `/ip4/10.0.0.${host}/tcp/7600`;

/** Every node is connected to one hub, and to no other node. */
async function createHarness(network: GossipNetwork): Promise<DiscoveryHarness> {
  const keys = new Map([alice, bob, carol].map((key) => [key.peerId, key]));
  const hub = await network.add(sampleKey(4));
  await hub.discovery.start(() => {});
  const createConnected = async (peerId: PeerId): Promise<GossipDiscovery> => {
    const key = keys.get(peerId);
    if (key === undefined) throw new Error("the cases have three peers");
    const node = await network.add(key);
    const [address = ""] = hub.transport.addresses;
    await node.transport.connect(address, PROMPT);
    return node.discovery;
  };
  const peers = { seeker: alice.peerId, first: bob.peerId, second: carol.peerId };
  return { ...advertisingHarness(network.clock, createConnected), peers };
}

describe("gossip", () => {
  for (const { name, run } of discoveryCases) {
    test(name, async () => {
      const network = new GossipNetwork();
      await network.clock.settle(run(await createHarness(network)));
      await network.stop();
    });
  }

  test("nodes find each other through a common peer, also after one has moved", async () => {
    const network = new GossipNetwork();
    const nodes = [await network.add(alice), await network.add(bob), await network.add(carol)] as const;
    const [first, middle, last] = nodes;
    await network.connect(first, middle);
    await network.connect(last, middle);
    for (const [host, { discovery, found }] of nodes.entries()) {
      discovery.setOwnAddresses([addressOf(host)]);
      await discovery.start(found.listener);
    }
    await network.clock.advance(1_000);
    expect(first.found.has(carol.peerId, addressOf(2))).toBe(true);
    expect(last.found.has(alice.peerId, addressOf(0))).toBe(true);
    first.discovery.setOwnAddresses([addressOf(99)]);
    await network.clock.advance(1_000);
    expect(last.found.last(alice.peerId)?.addresses).toEqual([addressOf(99)]);
    expect(first.found.last(alice.peerId)).toBeUndefined();
    await network.stop();
  });

  test("each node forwards a new announcement once, and a node that connects later receives it too (DR3)", async () => {
    const network = new GossipNetwork();
    const nodes: GossipNode[] = [];
    for (let index = 0; index < 6; index += 1) nodes.push(await network.add(sampleKey(index)));
    let received = 0;
    for (const [index, from] of nodes.entries()) {
      for (const to of nodes.slice(index + 1, -1)) if (from !== nodes.at(-1)) await network.connect(from, to);
      const { receive } = { receive: from.book.receive.bind(from.book) };
      from.book.receive = (bytes) => {
        received += 1;
        return receive(bytes);
      };
      await from.discovery.start(from.found.listener);
    }
    nodes[0]?.discovery.setOwnAddresses([addressOf(1)]);
    await network.clock.advance(1_000);
    // The author sends it to 4 nodes, and each of those to the 3 others.
    expect(received).toBe(4 + 4 * 3);
    const [early, late] = [nodes[1], nodes.at(-1)];
    if (early === undefined || late === undefined) throw new Error("the network has six nodes");
    expect(late.found.all).toEqual([]);
    await network.connect(late, early);
    await network.clock.advance(1_000);
    expect(late.found.all).toHaveLength(1);
    await network.stop();
  });

  test("a node whose clock was set back exceeds its earlier sequence as soon as it receives it (DF5)", async () => {
    const network = new GossipNetwork();
    const [first, second] = [await network.add(alice), await network.add(bob)];
    const wallMs = network.clock.wallMs();
    const earlier = { sequence: wallMs + 9e9, expiresAtWallMs: wallMs + 60_000, addresses: [addressOf(66)] };
    second.book.receive(signAnnouncement(earlier, alice, CLUSTER));
    first.discovery.setOwnAddresses([addressOf(1)]);
    await first.discovery.start(first.found.listener);
    await second.discovery.start(second.found.listener);
    expect(second.found.last(alice.peerId)?.addresses).toEqual([addressOf(66)]);
    await network.connect(first, second);
    await network.clock.advance(1_000);
    expect(second.found.last(alice.peerId)?.addresses).toEqual([addressOf(1)]);
    await network.stop();
  });

  test("two nodes with one identity replace each other's announcements no faster than the rate allows (DR2)", async () => {
    const network = new GossipNetwork();
    const [one, other, watcher] = [await network.add(alice), await network.add(alice), await network.add(bob)];
    await network.connect(one, watcher);
    await network.connect(other, watcher);
    for (const [host, { discovery, found }] of [one, other, watcher].entries()) {
      discovery.setOwnAddresses([addressOf(host)]);
      await discovery.start(found.listener);
    }
    await network.clock.advance(60_000);
    const foundMax = limits.authorBurstMax + 60_000 / limits.authorPeriodMs + 1;
    expect(watcher.found.all.length).toBeLessThanOrEqual(foundMax);
    await network.stop();
  });

  test("two connected nodes exchange all announcements, whichever starts its discovery first", async () => {
    for (const [early, late] of [
      [0, 1],
      [1, 0],
    ] as const) {
      const network = new GossipNetwork();
      const nodes = [await network.add(alice), await network.add(bob)] as const;
      const remembered = { sequence: 1, expiresAtWallMs: network.clock.wallMs() + 60_000, addresses: [addressOf(3)] };
      nodes[0].book.restore(signAnnouncement(remembered, carol, CLUSTER));
      await network.connect(nodes[0], nodes[1]);
      for (const node of [nodes[early], nodes[late]]) {
        node.discovery.setOwnAddresses([addressOf(1)]);
        await node.discovery.start(node.found.listener);
        await network.clock.advance(1_000);
      }
      expect(nodes[0].found.has(bob.peerId, addressOf(1))).toBe(true);
      expect(nodes[1].found.has(alice.peerId, addressOf(1))).toBe(true);
      expect(nodes[1].found.has(carol.peerId, addressOf(3))).toBe(true);
      await network.stop();
    }
  });

  test("`greet` sends all valid announcements to a connected peer that has become a member", async () => {
    const network = new GossipNetwork();
    let isMember = false;
    const first = await network.add(alice, () => isMember);
    const second = await network.add(bob);
    first.discovery.setOwnAddresses([addressOf(1)]);
    for (const { discovery, found } of network.nodes) await discovery.start(found.listener);
    await network.connect(second, first);
    await network.clock.advance(1_000);
    expect(second.found.all).toEqual([]);
    isMember = true;
    first.discovery.greet(second.transport.localPeerId);
    await network.clock.advance(1_000);
    expect(second.found.has(alice.peerId, addressOf(1))).toBe(true);
    await network.stop();
  });

  test("peers without permission receive nothing, and forged announcements are not forwarded (DR3)", async () => {
    const network = new GossipNetwork();
    const first = await network.add(alice, () => false);
    const second = await network.add(bob);
    const third = await network.add(carol);
    await network.connect(first, second);
    await network.connect(second, third);
    first.discovery.setOwnAddresses([addressOf(1)]);
    for (const { discovery, found } of network.nodes) await discovery.start(found.listener);
    const forged = signAnnouncement({ sequence: 1, expiresAtWallMs: 9e15, addresses: [] }, alice, "another cluster");
    first.transport.send(second.transport.localPeerId, ANNOUNCEMENT_PROTOCOL, forged);
    await network.clock.advance(600_000);
    expect([...second.found.all, ...third.found.all]).toEqual([]);
    await network.stop();
  });
});
