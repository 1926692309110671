import { dataPaths } from "@aspenjs/data-directory";
import { GossipDiscovery, SigningKey, StaticDiscovery, type ContentProviders, type PeerBook } from "@aspenjs/discovery";
import { DnsDiscovery } from "@aspenjs/discovery/dns";
import { PeerBookFile } from "@aspenjs/discovery/fs";
import type { DhtNodeOptions } from "@aspenjs/discovery/libp2p";
import type { PeerDiscovery, PeerId, Transport } from "@aspenjs/ports";
import type { ClusterSecret } from "@aspenjs/protocol";
import { clusterIdOf, parseNodeAddress } from "@aspenjs/protocol/internal";
import type { Clock, Logger, Random } from "@aspenjs/runtime";
import { resolveMember, withIpAddress } from "@aspenjs/transport/internal/system";
import type { PeerDirectory } from "../core/network/peer-directory.ts";
import type { StorageGuard } from "../core/space/storage-watch.ts";
import type { NodeDiscovery } from "../foundation/node-discovery.ts";
import type { OwnSettings } from "../membership/peers/own-addresses.ts";
import { respondingPeers } from "./responding-peers.ts";

/**
 * Where a node searches for peers. Whatever is set here, connected peers also tell each other the addresses of other
 * peers.
 */
export interface DiscoveryOptions {
  /** Finds nodes on the same network by multicast DNS. */
  readonly isMdnsUsed?: boolean;
  /** Finds nodes by libp2p's own form of multicast DNS, so that other libp2p programs find this node too. */
  readonly isLibp2pMdnsUsed?: boolean;
  /** The fixed addresses of peers, as multiaddrs that end with `/p2p/` and the peer id. */
  readonly peers?: readonly string[];
  /**
   * The addresses of all members, for `formCluster`: `host:port`, or multiaddrs that need no peer id. The node's own
   * address may be among them. A name stands for all its addresses. A transport of your own gets each address that
   * begins with `/` as it is.
   */
  readonly members?: readonly string[];
  /** DNS names with `dnsaddr` text records. `dnsServices` takes the names of SRV records. */
  readonly dnsNames?: readonly string[];
  readonly dnsServices?: readonly string[];
  /** The addresses of the DNS servers to ask. The default is those of the system. */
  readonly dnsServers?: readonly string[];
  /** Finds nodes through a distributed hash table (DHT) that is private to this cluster. */
  readonly dht?: DhtOptions;
}

export interface DhtOptions {
  /** The addresses at which this node serves the DHT, on an endpoint of its own. */
  readonly listen: readonly string[];
  /**
   * The addresses at which other nodes serve the DHT, with or without peer ids. One that responds is enough. The first
   * node needs none.
   */
  readonly entrances?: readonly string[];
  /**
   * Sends new addresses to all nodes of the DHT at once, by gossip. Use it when there are too many nodes for each to be
   * connected to all.
   */
  readonly isGossipUsed?: boolean;
  /** Members send each other small changes of documents by gossipsub, over the connections of the DHT. */
  readonly isDocumentGossipUsed?: boolean;
}

export interface DiscoveryContext {
  readonly dataDirectory: string;
  readonly storageGuard?: StorageGuard;
  readonly clusterId: string;
  /** The node's key in libp2p's form. It signs the node's announcements and its stored peer book. */
  readonly privateKey: Uint8Array;
  readonly secret: ClusterSecret;
  readonly transport: Transport;
  readonly directory: PeerDirectory;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** @throws AspenError `invalid_request`, naming the invalid address or name */
export async function openDiscovery(
  options: DiscoveryOptions,
  context: DiscoveryContext,
  hasOwnTransport = false,
): Promise<NodeDiscovery> {
  const { directory, transport, privateKey, dataDirectory } = context;
  const { localPeerId: peerId } = transport;
  const members = options.members?.map((address) =>
    hasOwnTransport && address.startsWith("/") ? address : parseNodeAddress(address),
  );
  const key = SigningKey.fromIdentity(privateKey);
  const file = await PeerBookFile.open({
    ...commonOptionsOf(context),
    key,
    findLoss: context.storageGuard?.findLoss,
    path: dataPaths(dataDirectory).peers,
  });
  const { book } = file;
  const signing = {
    ...commonOptionsOf(context),
    transport,
    key,
    book: book.announcements,
    mayHear: (hearer: PeerId) => directory.isMember(hearer) || directory.isAdmitted(hearer),
  };
  const gossip = new GossipDiscovery(signing);
  const sources: PeerDiscovery[] = [gossip, ...askedSources(options, context)];
  if (options.isMdnsUsed === true) sources.push(...(await mdnsSources(context)));
  if (options.isLibp2pMdnsUsed === true) {
    const { Libp2pMdnsDiscovery } = await import("@aspenjs/discovery/libp2p-mdns");
    sources.push(new Libp2pMdnsDiscovery({ ...commonOptionsOf(context), peerId }));
    context.logger.log("info", "using the multicast DNS of libp2p");
  }
  const dhtOptions = options.dht;
  const documentGossip = dhtOptions?.isDocumentGossipUsed === true ? await gossipOfMembers(context) : undefined;
  const services = documentGossip === undefined ? {} : { documents: documentGossip.service };
  const dht = dhtOptions && (await dhtSource({ ...dhtOptions, services }, context, book));
  if (dht !== undefined) sources.push(dht);
  const changeCluster = (clusterId: string): void => {
    signing.clusterId = clusterId;
    book.announcements.changeCluster(clusterId);
    // Clearing the addresses and setting them again makes the gossip sign a new announcement, with the new cluster id.
    gossip.setOwnAddresses([]);
    gossip.setOwnAddresses(transport.addresses);
  };
  const greet = (hearer: PeerId): void => gossip.greet(hearer);
  const list = { members, resolve: resolveMember };
  return { book, sources, ...list, content: dht, dht, documentGossip, greet, changeCluster, close: () => file.close() };
}

export function ownSettingsOf(
  options: DiscoveryOptions,
  { listen = [], announce = [] }: Partial<Record<"listen" | "announce", readonly string[] | undefined>>,
): OwnSettings {
  const { isMdnsUsed, isLibp2pMdnsUsed, peers = [], dnsNames = [], dnsServices = [], dht } = options;
  const usesMdns = isMdnsUsed === true || isLibp2pMdnsUsed === true;
  const isSearching = usesMdns || dnsNames.length + dnsServices.length > 0 || dht !== undefined;
  return { listen, announce, peers, isSearching, dhtListen: dht?.listen ?? [] };
}

/**
 * Creates the mDNS discovery. New nodes search under the cluster id that they derive from the secret, so a member whose
 * cluster has another id answers under both.
 */
async function mdnsSources(context: DiscoveryContext): Promise<readonly PeerDiscovery[]> {
  const { MdnsDiscovery } = await import("@aspenjs/discovery/mdns");
  const { localPeerId: peerId } = context.transport;
  const own = new MdnsDiscovery({ ...commonOptionsOf(context), peerId });
  const clusterId = clusterIdOf(context.secret);
  if (clusterId === context.clusterId) return [own];
  const source = new MdnsDiscovery({ ...commonOptionsOf(context), clusterId, peerId });
  return [
    own,
    {
      start: async (onFound) => (context.directory.isMember(peerId) ? source.start(onFound) : undefined),
      setOwnAddresses: (addresses) => source.setOwnAddresses(addresses),
      stop: () => source.stop(),
    },
  ];
}

function askedSources(options: DiscoveryOptions, context: DiscoveryContext): PeerDiscovery[] {
  const { peers = [], dnsNames = [], dnsServices = [], dnsServers } = options;
  const sources: PeerDiscovery[] = [];
  if (peers.length > 0) sources.push(new StaticDiscovery(peers));
  if (dnsNames.length + dnsServices.length > 0) {
    sources.push(
      new DnsDiscovery({
        ...commonOptionsOf(context),
        names: dnsNames,
        services: dnsServices,
        ...(dnsServers === undefined ? {} : { servers: dnsServers }),
        peerAt: respondingPeers(context.transport, context.clock),
      }),
    );
  }
  return sources;
}

/**
 * Creates the gossip of document changes, for members only. Knowing the key of the DHT is not enough, because a removed
 * node knows it too, and it stays in use after a change of the secret until a restart.
 */
async function gossipOfMembers({ directory, logger }: DiscoveryContext) {
  const { PrivateDocumentGossip } = await import("@aspenjs/docs-crdt/gossipsub");
  logger.log("info", "using gossip for changes of documents");
  return new PrivateDocumentGossip((peerId) => directory.isMember(peerId));
}

/**
 * Creates the DHT discovery. Its module is imported only here, because libp2p's DHT is as large as the rest of libp2p.
 */
async function dhtSource(
  {
    entrances = [],
    isDocumentGossipUsed: _isDocumentGossipUsed,
    ...options
  }: DhtOptions & Pick<DhtNodeOptions, "services">,
  context: DiscoveryContext,
  book: PeerBook,
): Promise<PeerDiscovery & ContentProviders & NonNullable<NodeDiscovery["dht"]>> {
  const { DhtDiscovery } = await import("@aspenjs/discovery/libp2p");
  const networkKey = context.secret.hashTableKey();
  const isWithoutCluster = (): boolean => context.directory.members.length === 0;
  return new DhtDiscovery({
    ...commonOptionsOf(context),
    privateKey: context.privateKey,
    book: book.announcements,
    networkKey,
    entrances,
    isWithoutCluster,
    ...options,
    listen: await Promise.all(options.listen.map(withIpAddress)),
  });
}

function commonOptionsOf({ clusterId, clock, random, logger }: DiscoveryContext) {
  return { clusterId, clock, random, logger };
}
