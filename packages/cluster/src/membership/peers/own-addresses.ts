/** What a node that waits for a cluster can say about its own addresses. */
import { isIrohAddress } from "@aspenjs/ports/internal";
import { shortAddress } from "@aspenjs/protocol/internal";

/** The settings that decide whether other machines can reach a node. All addresses are multiaddrs. */
export interface OwnSettings {
  readonly listen: readonly string[];
  readonly announce: readonly string[];
  /** The addresses at which the node serves the DHT. */
  readonly dhtListen: readonly string[];
  /** Whether the node looks for others by mDNS, DNS or the DHT, which shows that it expects them on other machines. */
  readonly isSearching: boolean;
  /** The fixed peers that the node was configured with, including their peer ids. */
  readonly peers: readonly string[];
}

export interface OwnAddresses extends OwnSettings {
  /** The addresses that the node tells others, without its peer id. */
  readonly addresses: readonly string[];
  /** The announced addresses at which the node has failed to reach itself. */
  readonly misleading: readonly string[];
  /** Why sources of discovery have not started. */
  readonly sourceFailures?: readonly string[];
}

/** What a node has found at an address of its list of members. */
interface ListedAddress {
  readonly address: string;
  readonly kind: string;
}

const LOOPBACK = /^\/(?:ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/;
const ALL_INTERFACES = /^\/(?:ip4\/0\.0\.0\.0|ip6\/::)\//;

/** Sentences about this node's addresses that may be why others do not reach it. Each names the setting to change. */
export function explainOwnAddresses(own: OwnAddresses | undefined, listed: readonly ListedAddress[] = []): string[] {
  return own === undefined ? [] : [...(own.sourceFailures ?? []), ...explainAddresses(own, listed)];
}

function explainAddresses(own: OwnAddresses, listed: readonly ListedAddress[]): string[] {
  const { announce, addresses, dhtListen, misleading } = own;
  // Without `announce`, the transport's addresses are those of `listen`, with names and ports resolved, so they are the
  // better ones to show.
  const listening = announce.length === 0 ? addresses : own.listen;
  const sought = [...own.peers, ...listed.map(({ address }) => address)];
  const seeksMachines = own.isSearching || sought.some((address) => !LOOPBACK.test(address));
  const noOther = "which no other machine can reach";
  if (seeksMachines && isAllLoopback(listening)) {
    const advice = 'set listen to an address of this machine, or to a port alone, such as ":7600"';
    return [`this node listens only on loopback (${named(listening)}), ${noOther}; ${advice}`];
  }
  if (seeksMachines && isAllLoopback(addresses)) {
    return [`this node announces only loopback (${named(addresses)}), ${noOther}; correct announce, or leave it out`];
  }
  const sentences: string[] = [];
  const isIp4Only = listening.length > 0 && listening.every((address) => address.startsWith("/ip4/"));
  if (isIp4Only && listed.length > 0 && listed.every(({ address }) => address.startsWith("/ip6/"))) {
    sentences.push(
      'peers leads only to IPv6 addresses, and this node listens only on IPv4; set listen to a port alone, such as ":7600"',
    );
  }
  const wildcards = announce.filter((address) => ALL_INTERFACES.test(address));
  if (seeksMachines && wildcards.length > 0) {
    sentences.push(
      `this node announces ${named(wildcards)}, which names no machine; correct announce, or leave it out`,
    );
  }
  if (isAllLoopback(dhtListen)) {
    sentences.push(`this node serves the DHT only on loopback (${named(dhtListen)}), ${noOther}; correct dht`);
  }
  if (misleading.length > 0) {
    const problem = `this node announces ${named(misleading)}, and does not reach itself there`;
    sentences.push(`${problem}; it listens on ${named(listening)}, so check announce`);
  }
  const has = (kind: string): boolean => listed.some((entry) => entry.kind === kind);
  if (has("unreachable") && !has("self") && !has("unasked") && listening.length > 0) {
    const problem = `no address in peers leads to this node, which listens on ${named(listening)}`;
    sentences.push(`${problem}; if one of them should, make listen and peers agree`);
  }
  return sentences;
}

/** Whether a relay passes connections to this address on. */
export function isRelayed(address: string): boolean {
  return isIrohAddress(address) || address.includes("/p2p-circuit");
}

function isAllLoopback(addresses: readonly string[]): boolean {
  return addresses.length > 0 && addresses.every((address) => LOOPBACK.test(address) && !isRelayed(address));
}

function named(addresses: readonly string[]): string {
  return addresses.map((address) => shortAddress(address)).join(", ");
}
