/**
 * `@libp2p/mdns` as a source: finds programs of libp2p that use it, and is found by them. The manual has its limits.
 */
import { start, stop, type Logger as Libp2pLogger, type PeerDiscovery as Libp2pSource } from "@libp2p/interface";
import { mdns, type MulticastDNSComponents } from "@libp2p/mdns";
import { multiaddr, type Multiaddr } from "@multiformats/multiaddr";
import type { Clock, FoundPeer, Logger, PeerDiscovery, PeerId } from "@aspenjs/api";
import { limitedLogger } from "@aspenjs/runtime/internal";
import { limits } from "../../limits.ts";
import { formatPeerAddress, isAddress, ownAddresses } from "../../peer-address.ts";
import { RateLimit } from "../../rate-limit.ts";

/** The service name and port that must match those of the other libp2p programs. */
export interface Libp2pMdnsOptions {
  readonly peerId: PeerId;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The `serviceTag` of the other programs. Default: `_p2p._udp.local`, as in every program of libp2p. */
  readonly serviceName?: string;
  /** 5353 by default. */
  readonly port?: number;
  /** How often it asks for other peers. */
  readonly periodMs?: number;
}

/** Finds programs on the local network that use `@libp2p/mdns`, and lets them find this one. */
export class Libp2pMdnsDiscovery implements PeerDiscovery {
  readonly #options: Libp2pMdnsOptions;
  readonly #received: RateLimit;
  readonly #source: Libp2pSource;
  #addresses: readonly Multiaddr[] = [];
  #onFound: ((peer: FoundPeer) => void) | undefined;

  constructor(options: Libp2pMdnsOptions) {
    this.#options = options;
    const { clock, serviceName = "_p2p._udp.local", port = 5_353, periodMs = limits.libp2pMdnsPeriodMs } = options;
    this.#received = new RateLimit(clock, limits.multicastBurstMax, limits.multicastPeriodMs);
    // It reports every malformed message on the network as an error.
    const logger = limitedLogger({ ...options, linesPerSecondMax: 1 });
    const addressManager = { getAddresses: () => [...this.#addresses] };
    const components = { addressManager, logger: { forComponent: () => libp2pLogger(logger) } };
    // It uses nothing else of the address manager.
    this.#source = mdns({ interval: periodMs, serviceTag: serviceName, port })(
      components as unknown as MulticastDNSComponents,
    );
    this.#source.addEventListener("peer", ({ detail }) => this.#report(detail.id.toString(), detail.multiaddrs));
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    this.#onFound = onFound;
    await start(this.#source);
    // `multicast-dns` lists the network interfaces in a timer, where a failure would end the process.
    const { mdns: socket } = this.#source as Libp2pSource & {
      mdns: { update(): void; emit(...event: unknown[]): void };
    };
    const update = socket.update.bind(socket);
    socket.update = () => {
      try {
        update();
      } catch (error) {
        socket.emit("warning", error);
      }
    };
  }

  /** Other programs learn of new addresses when they ask the next time. */
  setOwnAddresses(addresses: readonly string[]): void {
    const { peerId } = this.#options;
    this.#addresses = ownAddresses(addresses).map((address) => multiaddr(formatPeerAddress(address, peerId)));
  }

  async stop(): Promise<void> {
    this.#onFound = undefined;
    await stop(this.#source);
  }

  #report(peerId: PeerId, multiaddrs: readonly Multiaddr[]): void {
    const { peerId: ownPeerId, clock, periodMs = limits.libp2pMdnsPeriodMs } = this.#options;
    const addresses = multiaddrs.map(String).filter(isAddress).slice(0, limits.addressesMax);
    if (peerId === ownPeerId || addresses.length === 0 || !this.#received.tryTake()) return;
    const expiresAtMs = clock.nowMs() + PERIODS_VALID * periodMs;
    this.#onFound?.({ peerId, addresses, source: "libp2p-mdns", expiresAtMs });
  }
}

/** A peer may miss some questions. */
const PERIODS_VALID = 4;

/** Only its errors, such as a port that is in use. */
function libp2pLogger(logger: Logger): Libp2pLogger {
  const error = (text: unknown, cause?: unknown): void => {
    logger.log("warn", "@libp2p/mdns has failed", { text: String(text), error: cause });
  };
  return Object.assign(() => {}, { error, trace: () => {}, enabled: false, newScope: () => libp2pLogger(logger) });
}
