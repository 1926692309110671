/**
 * Finds peers that have records in DNS. It queries the records periodically, because they change. The first queries
 * follow each other quickly, because machines that start together appear in DNS, and begin to answer, one by one.
 */
import { Resolver } from "node:dns/promises";
import { invalid } from "@aspenjs/kv/internal";
import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import { A_CLOCK, A_FUNCTION, A_LOGGER, anExactObject, optional } from "@aspenjs/runtime/internal";
import { checkPeriod, checkTexts, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { isPeerId, ownAddresses, type NamedAddress } from "../peer-address.ts";
import { lookUpAddresses, lookUpServices, type FailedLookup } from "./name-lookup.ts";

/** Which DNS names to query, and how often. */
export interface DnsDiscoveryOptions {
  /** The domains to query. For `cluster.example.org`, the text records of `_dnsaddr.cluster.example.org` are read. */
  readonly names?: readonly string[];
  /** Names of SRV records, such as `_aspen._tcp.cluster.example.org`. They need `peerAt`. */
  readonly services?: readonly string[];
  /**
   * Returns the peer that answers at an address, as `transport.connect` does. It must settle in bounded time, because
   * the next query waits for it. Called after each query for every address without a peer id, because another peer
   * may have that address by then.
   */
  readonly peerAt?: (address: string) => Promise<PeerId>;
  /** IP addresses of resolvers, with or without a port. By default those of the system. */
  readonly servers?: readonly string[];
  /** Time between two queries, after the first ones: one second to one hour, 15 seconds by default. */
  readonly periodMs?: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

type State =
  | { readonly kind: "idle" }
  | { readonly kind: "running"; readonly onFound: (peer: FoundPeer) => void; cancelTimer: CancelTimer };

const checkOptions = anExactObject(
  {
    names: optional(checkTexts),
    services: optional(checkTexts),
    peerAt: optional(A_FUNCTION),
    servers: optional(checkTexts),
    periodMs: checkPeriod,
    clock: A_CLOCK,
    logger: A_LOGGER,
  },
  COMMON_NAMES,
);

/** Finds peers in `dnsaddr` text records and SRV records, which it queries periodically. */
export class DnsDiscovery implements PeerDiscovery {
  readonly #options: DnsDiscoveryOptions;
  readonly #periodMs: number;
  readonly #resolver = new Resolver({ timeout: limits.dnsTimeoutMs, tries: limits.dnsTries });
  /** The names whose queries failed in the last round, which are not logged again. */
  #failing: ReadonlySet<string> = new Set();
  #state: State = { kind: "idle" };

  /** @throws AspenError `invalid_request` */
  constructor(options: DnsDiscoveryOptions) {
    checkOptions(options, "options");
    const { names = [], services = [], peerAt, servers, periodMs = limits.dnsPeriodMsDefault } = options;
    if (names.length + services.length === 0) throw invalid("DNS discovery needs a name or a service");
    if (names.length + services.length > limits.dnsLookupsMax) {
      throw invalid(`DNS discovery takes at most ${limits.dnsLookupsMax} names and services`);
    }
    if (services.length > 0 && peerAt === undefined) {
      throw invalid("SRV records do not contain peer ids: services need peerAt");
    }
    if (!(periodMs >= limits.dnsPeriodMsMin && periodMs <= limits.dnsPeriodMsMax)) {
      throw invalid(`the period of DNS queries is ${limits.dnsPeriodMsMin} to ${limits.dnsPeriodMsMax} ms`);
    }
    this.#options = { ...options, names: [...names], services: [...services] };
    this.#periodMs = periodMs;
    if (servers !== undefined) setServers(this.#resolver, servers);
  }

  /** Starts querying without waiting for an answer, because a node must start even when DNS does not answer. */
  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    this.#state = { kind: "running", onFound, cancelTimer: () => {} };
    void this.#round(this.#state, limits.dnsPeriodMsMin);
  }

  /** Only validates the addresses: an operator, not this node, writes the records. */
  setOwnAddresses(addresses: readonly string[]): void {
    ownAddresses(addresses);
  }

  stop(): Promise<void> {
    if (this.#state.kind === "running") {
      this.#state.cancelTimer();
      this.#resolver.cancel();
    }
    this.#state = { kind: "idle" };
    return Promise.resolve();
  }

  async #round(running: Extract<State, { kind: "running" }>, pauseMs: number): Promise<void> {
    const { names = [], services = [], clock } = this.#options;
    const answers = await Promise.all([
      lookUpAddresses(this.#resolver, names),
      lookUpServices(this.#resolver, services),
    ]);
    if (this.#state !== running) return;
    this.#report(answers.flatMap(({ failures }) => failures));
    const addressesByPeer = await this.#identify(answers.flatMap(({ found }) => found));
    if (this.#state !== running) return;
    const expiresAtMs = clock.nowMs() + limits.dnsRoundsValid * this.#periodMs;
    for (const [peerId, addresses] of addressesByPeer) {
      running.onFound({ peerId, addresses: [...addresses], source: "dns", expiresAtMs });
    }
    const nextPauseMs = Math.min(2 * pauseMs, this.#periodMs);
    running.cancelTimer = clock.setTimer(pauseMs, () => void this.#round(running, nextPauseMs));
  }

  /** Groups the found addresses by peer, within the limits. It asks `peerAt` about addresses without a peer id. */
  async #identify(found: readonly NamedAddress[]): Promise<ReadonlyMap<PeerId, ReadonlySet<string>>> {
    const unnamed = new Set(found.filter(({ peerId }) => peerId === undefined).map(({ address }) => address));
    const asked = [...unnamed].slice(0, limits.peersMax);
    const peers = new Map(
      await Promise.all(asked.map(async (address) => [address, await this.#peerAt(address)] as const)),
    );
    const addressesByPeer = new Map<PeerId, Set<string>>();
    for (const { address, peerId = peers.get(address) } of found) {
      if (peerId === undefined) continue;
      const addresses = addressesByPeer.get(peerId) ?? new Set();
      if (addressesByPeer.size < limits.peersMax) addressesByPeer.set(peerId, addresses);
      if (addresses.size < limits.addressesMax) addresses.add(address);
    }
    return addressesByPeer;
  }

  async #peerAt(address: string): Promise<PeerId | undefined> {
    const { peerAt, logger } = this.#options;
    try {
      const peerId = await peerAt?.(address);
      return peerId !== undefined && isPeerId(peerId) ? peerId : undefined;
    } catch (error) {
      logger.log("debug", "no peer answers at an address from DNS", { address, error });
      return undefined;
    }
  }

  /** Logs a name once when its queries begin to fail, not in every round. */
  #report(failures: readonly FailedLookup[]): void {
    for (const { name, error } of failures) {
      if (!this.#failing.has(name)) this.#options.logger.log("warn", "a DNS query failed", { name, error });
    }
    this.#failing = new Set(failures.map(({ name }) => name));
  }
}

function setServers(resolver: Resolver, servers: readonly string[]): void {
  try {
    resolver.setServers(servers);
  } catch (cause) {
    throw new AspenError("invalid_request", "a resolver is an IP address, with or without a port", { cause });
  }
}
