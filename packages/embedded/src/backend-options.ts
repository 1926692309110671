/** The options by which `open` chooses the log store and the discovery of its node. Each is a setting of `aspen-node` too. */
import { argumentChecks, wrongCall } from "@aspenjs/kv/internal";
import {
  discoverySourcesOf,
  parseListenAddress,
  parseNodeAddress,
  readOption,
  SECRET_ADVICE,
  settingWithoutDht,
  shortAddress,
  type DiscoverySettings,
} from "@aspenjs/protocol/internal";
import type { OpenOptions } from "./open-options-type.ts";

/**
 * The checked options for the log store and for discovery. Addresses are multiaddrs, empty lists are omitted, and all
 * is valid JSON.
 */
export interface Backends extends DiscoverySettings, Pick<OpenOptions, "logStore" | "foundingNodes"> {
  /** The module of the user's backends: a path or the text of a URL, and in a node's settings an absolute path. */
  readonly backends?: string | undefined;
}

/** The network options of `open`, against which the discovery options are checked. */
interface Network {
  readonly listen: readonly string[];
  readonly peers: readonly string[];
  readonly hasSecret: boolean;
}

const EXAMPLE = 'open({ directory: "data", secret, voters: 3, mdns: true })';
const DHT_EXAMPLE = 'open({ directory: "data", secret, voters: 3, dht: ":7601", dhtPeers: ["a:7601"] })';
const ANY_PORT = "/ip4/0.0.0.0/tcp/0";
/** Matches plain TCP addresses, which are the only ones that the DHT supports. */
const PLAIN_TCP = /\/tcp\/\d+(?:\/p2p\/\w+)?$|^\/dnsaddr\//;

const { is } = argumentChecks;
const isPortOrText = (value: unknown): boolean => typeof value === "number" || typeof value === "string";
const textsLike = (meaning: string, form: RegExp) =>
  is.listOf(is.satisfying(meaning, (value) => typeof value === "string" && form.test(value)));
const nameList = textsLike("a name of the DNS, without a port", /^[\p{L}\p{N}_][\p{L}\p{N}_.-]*$/u);

export const BACKEND_SHAPES: Record<Exclude<keyof Backends, "foundingNodes">, typeof argumentChecks.is.anything> = {
  logStore: is.satisfying('"segments" or "lmdb"', (value) => value === "segments" || value === "lmdb"),
  backends: is.satisfying('the path or file URL of a module, such as "./backends.js"', (value) => {
    const text = value instanceof URL ? value.href : value;
    return typeof text === "string" && /^[^\0]+$/.test(text) && (text === value || text.startsWith("file:"));
  }),
  mdns: is.boolean,
  libp2pMdns: is.boolean,
  dnsNames: nameList,
  dnsServices: nameList,
  dnsServers: textsLike(
    "an IP address, with or without a port",
    /^(?:\d+\.){3}\d+(?::\d+)?$|^\[?[\da-f]*:[\da-f:.]+(?:\]:\d+)?$/i,
  ),
  dht: is.satisfying("a port or an address for the DHT, such as 7601", (value) => [value].flat().every(isPortOrText)),
  dhtPeers: is.listOf(is.string),
  dhtGossip: is.boolean,
  documentGossip: is.boolean,
};

/**
 * Normalises the options for the log store and for discovery, whose types must already be checked.
 * @throws AspenError `invalid_request`
 */
export function backendsOf(options: Pick<OpenOptions, keyof Backends>): Backends {
  const { backends, logStore, foundingNodes, mdns, libp2pMdns, dhtGossip, documentGossip } = options;
  return {
    backends: typeof backends === "object" ? backends.href : backends,
    logStore,
    foundingNodes,
    mdns,
    libp2pMdns,
    dhtGossip,
    documentGossip,
    dnsNames: unlessEmpty(options.dnsNames),
    dnsServices: unlessEmpty(options.dnsServices),
    dnsServers: unlessEmpty(options.dnsServers),
    dht: dhtAddressesOf("dht", options.dht, parseListenAddress),
    dhtPeers: dhtAddressesOf("dhtPeers", options.dhtPeers, parseNodeAddress),
  };
}

/**
 * Returns the default of `listen`. With mDNS or the DHT it is any free port, because the node can announce the port
 * that it gets.
 */
export function defaultListenOf({ mdns, libp2pMdns, dht }: Backends): readonly string[] {
  return mdns === true || libp2pMdns === true || dht !== undefined ? [ANY_PORT] : [];
}

/**
 * Rejects discovery options that need a missing option, or contradict another one.
 * @throws AspenError `invalid_request`
 */
export function assertBackendsFit(backends: Backends, { listen, peers, hasSecret }: Network): void {
  const [source] = discoverySourcesOf(backends);
  const needingDht = settingWithoutDht(backends);
  if (needingDht !== undefined) throw wrongCall(`options.dht is missing: ${needingDht} needs it`, DHT_EXAMPLE);
  const portOf = (address: string): string => /\/tcp\/(\d+)/.exec(address)?.[1] ?? "0";
  const ports = listen.filter((address) => PLAIN_TCP.test(address) || address.endsWith("/ws")).map(portOf);
  const taken = backends.dht?.map(portOf).find((port) => port !== "0" && ports.includes(port));
  if (taken !== undefined) {
    throw wrongCall(`options.dht needs a port of its own, and options.listen has ${taken} too`, DHT_EXAMPLE);
  }
  const problem = problemOf(backends, source, { listen, peers, hasSecret });
  if (problem !== undefined) throw wrongCall(problem, source === "dht" ? DHT_EXAMPLE : EXAMPLE);
}

function problemOf(backends: Backends, source: string | undefined, network: Network): string | undefined {
  const { dnsNames, dnsServices, dnsServers, foundingNodes } = backends;
  if (dnsServers !== undefined && dnsNames === undefined && dnsServices === undefined) {
    return "options.dnsServers needs dnsNames or dnsServices; the names in peers are looked up by the system";
  }
  if (foundingNodes !== undefined && (source === undefined || network.peers.length > 0)) {
    return "options.foundingNodes is for instances that find each other by mdns, libp2pMdns, dht or DNS records; with peers, use voters";
  }
  if (source === undefined) return undefined;
  if (!network.hasSecret) return `options.secret is missing: ${source} needs it. ${SECRET_ADVICE}`;
  return network.listen.length === 0 && backends.backends === undefined
    ? `options.listen is missing: ${source} needs it`
    : undefined;
}

/**
 * Checks that a caller that joins a shared directory does not ask for another log store than the running node's.
 * @throws AspenError `invalid_request`
 */
export function assertSameLogStore(directory: string, { logStore }: Backends, running: Backends): void {
  if (logStore === undefined || running.logStore === undefined || logStore === running.logStore) return;
  const problem = `${directory} has the log store ${running.logStore}, and options.logStore is ${logStore}`;
  throw wrongCall(`${problem}; remove the option`, 'open({ directory: "data", shared: true })');
}

function dhtAddressesOf(
  name: string,
  given: OpenOptions["dht"],
  parse: (text: string) => string,
): readonly string[] | undefined {
  const addresses = readOption(name, DHT_EXAMPLE, () => [given ?? []].flat().map((one) => parse(String(one).trim())));
  const other = addresses.find((address) => !PLAIN_TCP.test(address));
  if (other === undefined) return unlessEmpty([...new Set(addresses)]);
  throw wrongCall(`options.${name}: the DHT uses only TCP, and not ${shortAddress(other)}`, DHT_EXAMPLE);
}

function unlessEmpty(list: readonly string[] | undefined): readonly string[] | undefined {
  return list === undefined || list.length === 0 ? undefined : [...list];
}
