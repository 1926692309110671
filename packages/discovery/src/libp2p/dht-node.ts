/**
 * A node of the cluster's DHT: libp2p's Kademlia on an endpoint of its own, so that it shares no connection with
 * consensus. Only nodes with the network key get as far as libp2p's handshake (SPEC.md, DT1).
 */
import type { PeerId } from "@aspenjs/ports";
import { SILENT_LOGGER, type Logger } from "@aspenjs/runtime";
import { noise } from "@libp2p/noise";
import { privateKeyFromProtobuf } from "@libp2p/crypto/keys";
import type { GossipSub } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import { kadDHT, passthroughMapper, type KadDHT } from "@libp2p/kad-dht";
import { ping } from "@libp2p/ping";
import { preSharedKey } from "@libp2p/pnet";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { createLibp2p, type Libp2p, type ServiceFactoryMap } from "libp2p";
import type { Reception } from "../announcements/announcement-book.ts";
import { limits } from "../limits.ts";
import { announcementGossip, AnnouncementGossip } from "./announcement-gossip.ts";
import { assertRecord, newestRecord, RECORD_NAMESPACE, recordKeyOf } from "./announcement-record.ts";
import { BootstrapConnections } from "./workarounds/bootstrap-connections.ts";
import { BoundedDatastore } from "./workarounds/bounded-datastore.ts";
import { CONNECTION_MONITOR } from "./workarounds/connection-monitor.ts";
import { contentKeyOf } from "./workarounds/content-key.ts";
import { firstRecord } from "./workarounds/first-record.ts";
import { nearbyPeers } from "./workarounds/nearby-peers.ts";
import { confirmOwnAddresses } from "./workarounds/own-addresses.ts";

/** The identity, network key and addresses with which a node takes part in the DHT. */
export interface DhtNodeOptions {
  /** The node's Ed25519 key in libp2p's protobuf form. The transport uses the same key and peer id. */
  readonly privateKey: Uint8Array;
  readonly clusterId: string;
  /** A secret of 32 bytes that all nodes of the cluster share. */
  readonly networkKey: Uint8Array;
  readonly listen: readonly string[];
  readonly logger?: Logger;
  /** Further services of libp2p, which use the connections of the DHT. */
  readonly services?: Readonly<Record<string, (components: never) => unknown>>;
  /** Receives the announcements that other nodes gossip. Without it, this node does not take part in the gossip. */
  readonly onGossip?: (announcement: Uint8Array) => Reception;
}

/** A peer that has the network key, and serves the DHT of another cluster id. */
export interface OtherDhtPeer {
  readonly clusterId: string;
  readonly peerId: PeerId;
  readonly address: string;
}

const DHT_PROTOCOL = /^\/aspen\/(.+)\/kad\/1\.0\.0$/;
const OTHER_PEERS_MAX = 3;

type DhtServices = { readonly dht: KadDHT; readonly gossip?: GossipSub };

export class DhtNode {
  readonly #node: Libp2p<DhtServices>;
  readonly #gossip: AnnouncementGossip | undefined;
  readonly #bootstrapConnections: BootstrapConnections;
  #otherPeers: readonly OtherDhtPeer[] = [];

  private constructor(node: Libp2p<DhtServices>, { clusterId, onGossip }: DhtNodeOptions) {
    this.#node = node;
    const { gossip } = node.services;
    if (gossip !== undefined && onGossip !== undefined) {
      this.#gossip = new AnnouncementGossip(gossip, clusterId, onGossip);
    }
    this.#bootstrapConnections = new BootstrapConnections(node);
    node.addEventListener("peer:identify", ({ detail: { protocols, listenAddrs, connection } }) => {
      const [otherId] = protocols.flatMap((protocol) => DHT_PROTOCOL.exec(protocol)?.[1] ?? []);
      const address = connection.direction === "outbound" ? connection.remoteAddr : listenAddrs[0];
      if (otherId === undefined || otherId === clusterId || address === undefined) return;
      const peer = { clusterId: otherId, peerId: connection.remotePeer.toString(), address: address.toString() };
      const earlier = this.#otherPeers.filter(({ peerId }) => peerId !== peer.peerId);
      this.#otherPeers = [peer, ...earlier].slice(0, OTHER_PEERS_MAX);
    });
  }

  /** The last few peers seen that serve another cluster's DHT, newest first. They stay listed after disconnecting. */
  get otherPeers(): readonly OtherDhtPeer[] {
    return this.#otherPeers;
  }

  /**
   * Starts a DHT node.
   * @param handshakeTimeoutMs how long an incoming connection may take for its handshake
   * @throws Error when it cannot listen
   */
  static async start(options: DhtNodeOptions, handshakeTimeoutMs: number = limits.dhtLookupMs): Promise<DhtNode> {
    return new DhtNode(await createNode(options, handshakeTimeoutMs), options);
  }

  get addresses(): readonly string[] {
    return this.#node.getMultiaddrs().map((address) => address.toString());
  }

  /** Connects to the node at a bootstrap address, unless it is connected. Rejects if no node of the cluster answers. */
  async connect(address: string, signal: AbortSignal): Promise<void> {
    const isOwnAddress = this.addresses.some((own) => own === address || own.startsWith(`${address}/p2p/`));
    if (!isOwnAddress) await this.#bootstrapConnections.ensure(address, signal);
  }

  async peersNear(target: Uint8Array, signal: AbortSignal): Promise<readonly PeerId[]> {
    return [...(await nearbyPeers(this.#node.services.dht, target, signal))].slice(0, limits.peersMax);
  }

  /** Stores the announcement at the peers closest to its key, and returns whether at least one has accepted it. */
  async publish(peerId: PeerId, announcement: Uint8Array, signal: AbortSignal): Promise<boolean> {
    let isStored = false;
    for await (const event of this.#node.services.dht.put(recordKeyOf(peerId), announcement, { signal })) {
      isStored ||= event.name === "PEER_RESPONSE" && event.messageName === "PUT_VALUE";
    }
    return isStored;
  }

  /** Sends this node's announcement to all nodes that take part in the gossip. Rejects while there are none. */
  async gossip(announcement: Uint8Array): Promise<void> {
    await this.#gossip?.publish(announcement);
  }

  /** The announcement of a peer, which may be outdated. `undefined` when no node has one. */
  announcementOf(peerId: PeerId, signal: AbortSignal): Promise<Uint8Array | undefined> {
    return firstRecord(this.#node.services.dht, recordKeyOf(peerId), signal);
  }

  /** Tells the peers closest to the content's key that this node has it. Returns whether at least one was reached. */
  async provide(cid: string, signal: AbortSignal): Promise<boolean> {
    let isNoted = false;
    for await (const event of this.#node.services.dht.provide(contentKeyOf(cid), { signal })) {
      isNoted ||= event.name === "PEER_RESPONSE" && event.messageName === "ADD_PROVIDER";
    }
    return isNoted;
  }

  async withdraw(cid: string, signal: AbortSignal): Promise<void> {
    await this.#node.services.dht.cancelReprovide(contentKeyOf(cid), { signal });
  }

  async *providersOf(cid: string, signal: AbortSignal): AsyncGenerator<PeerId, undefined> {
    for await (const event of this.#node.services.dht.findProviders(contentKeyOf(cid), { signal })) {
      if (event.name === "PROVIDER") for (const { id } of event.providers) yield id.toString();
    }
  }

  async stop(): Promise<void> {
    await this.#node.stop();
  }
}

function createNode(options: DhtNodeOptions, handshakeTimeoutMs: number): Promise<Libp2p<DhtServices>> {
  const { privateKey, clusterId, networkKey, listen, logger = SILENT_LOGGER, onGossip } = options;
  return createLibp2p({
    privateKey: privateKeyFromProtobuf(privateKey),
    addresses: { listen: [...listen] },
    transports: [tcp()],
    connectionProtector: preSharedKey({ psk: swarmKeyOf(networkKey) }),
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionManager: {
      maxConnections: limits.dhtConnectionsMax,
      maxIncomingPendingConnections: limits.dhtHandshakesMax,
      // The limit on connections from one host is raised, because all nodes of a cluster may have one IP address.
      inboundConnectionThreshold: limits.dhtHandshakesMax,
      inboundUpgradeTimeout: handshakeTimeoutMs,
      dialTimeout: limits.dhtLookupMs,
    },
    connectionMonitor: CONNECTION_MONITOR,
    datastore: new BoundedDatastore(limits.dhtEntriesMax),
    services: {
      // The public option is typed loosely and cast here, because libp2p's declarations do not compile for users
      // without `skipLibCheck`.
      ...(options.services as ServiceFactoryMap | undefined),
      ownAddresses: confirmOwnAddresses(logger),
      identify: identify(),
      ping: ping(),
      ...(onGossip === undefined ? {} : { gossip: announcementGossip(clusterId) }),
      dht: kadDHT({
        protocol: `/aspen/${clusterId}/kad/1.0.0`,
        // The defaults are for the public internet. With them, a node on a private network would store nothing, and
        // would ignore peers with private addresses.
        clientMode: false,
        peerInfoMapper: passthroughMapper,
        allowQueryWithZeroPeers: true,
        alpha: limits.dhtQueriesMax,
        kBucketSize: limits.dhtReplicas,
        validators: { [RECORD_NAMESPACE]: (key, value) => assertRecord(key, value, clusterId) },
        selectors: { [RECORD_NAMESPACE]: (_key, values) => newestRecord(values) },
      }),
    },
  });
}

/** Encodes the network key in libp2p's text format for the key of a private network. */
function swarmKeyOf(networkKey: Uint8Array): Uint8Array {
  return new TextEncoder().encode(`/key/swarm/psk/1.0.0/\n/base16/\n${Buffer.from(networkKey).toString("hex")}`);
}
