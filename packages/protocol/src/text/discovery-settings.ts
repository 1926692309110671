/**
 * The discovery settings that `aspen-node` and `open` offer under the same names. This file loads no discovery code.
 */

/** How a node finds other nodes. `dht` and `dhtPeers` are lists of multiaddrs. */
export interface DiscoverySettings {
  readonly mdns?: boolean | undefined;
  readonly libp2pMdns?: boolean | undefined;
  readonly dnsNames?: readonly string[] | undefined;
  readonly dnsServices?: readonly string[] | undefined;
  readonly dnsServers?: readonly string[] | undefined;
  readonly dht?: readonly string[] | undefined;
  readonly dhtPeers?: readonly string[] | undefined;
  readonly dhtGossip?: boolean | undefined;
  readonly documentGossip?: boolean | undefined;
}

const SOURCES = ["mdns", "libp2pMdns", "dht", "dnsNames", "dnsServices"] as const;
const NEEDING_DHT = ["dhtPeers", "dhtGossip", "documentGossip"] as const;

/** Returns the names of the enabled settings by which the node searches for other nodes. */
export function discoverySourcesOf(settings: DiscoverySettings): (typeof SOURCES)[number][] {
  return SOURCES.filter((name) => isOn(settings[name]));
}

/**
 * Returns an enabled setting that needs the setting `dht`, if `dht` is missing. A node that uses the DHT must also
 * serve it, because other nodes may know no other address.
 */
export function settingWithoutDht(settings: DiscoverySettings): (typeof NEEDING_DHT)[number] | undefined {
  return settings.dht === undefined ? NEEDING_DHT.find((name) => isOn(settings[name])) : undefined;
}

/** The settings as the `DiscoveryOptions` of `NodeBuilder`. */
export function discoveryOptionsOf(settings: DiscoverySettings) {
  const { mdns = false, libp2pMdns = false, dnsNames, dnsServices, dnsServers } = settings;
  const { dht, dhtPeers = [], dhtGossip = false, documentGossip = false } = settings;
  const gossip = { isGossipUsed: dhtGossip, isDocumentGossipUsed: documentGossip };
  return {
    isMdnsUsed: mdns,
    isLibp2pMdnsUsed: libp2pMdns,
    ...(dnsNames === undefined ? {} : { dnsNames }),
    ...(dnsServices === undefined ? {} : { dnsServices }),
    ...(dnsServers === undefined ? {} : { dnsServers }),
    ...(dht === undefined ? {} : { dht: { listen: dht, entrances: dhtPeers, ...gossip } }),
  };
}

function isOn(value: boolean | readonly string[] | undefined): boolean {
  return value !== undefined && value !== false;
}
