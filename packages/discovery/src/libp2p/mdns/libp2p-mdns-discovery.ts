/**
 * Uses `@libp2p/mdns` to find other libp2p programs on the local network, and to be found by them. The manual lists its
 * limitations.
 */
import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { start, stop, type Logger as Libp2pLogger, type PeerDiscovery as Libp2pSource } from "@libp2p/interface";
import { mdns, type MulticastDNSComponents } from "@libp2p/mdns";
import { multiaddr, type Multiaddr } from "@multiformats/multiaddr";
import {
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  anExactObject,
  aText,
  limitedLogger,
  optional,
} from "@aspenjs/runtime/internal";
import { checkPeriod, checkPort, COMMON_NAMES } from "../../arguments.ts";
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
  /** The UDP port of multicast DNS. Default: 5353. */
  readonly port?: number;
  /** The interval between two queries for other peers. */
  readonly periodMs?: number;
}

const checkOptions = anExactObject(
  {
    peerId: aText({ nonEmpty: true, bytesMax: limits.peerIdBytesMax }),
    clock: A_CLOCK,
    logger: A_LOGGER,
    // A DNS name has at most 253 bytes, of which the name of this peer and its dot take 64.
    serviceName: optional(aText({ nonEmpty: true, bytesMax: 189 })),
    port: checkPort,
    periodMs: checkPeriod,
  },
  COMMON_NAMES,
);

/** Finds programs on the local network that use `@libp2p/mdns`, and lets them find this one. */
export class Libp2pMdnsDiscovery implements PeerDiscovery {
  readonly #options: Libp2pMdnsOptions;
  readonly #received: RateLimit;
  readonly #source: Libp2pSource;
  #addresses: readonly Multiaddr[] = [];
  #onFound: ((peer: FoundPeer) => void) | undefined;

  constructor(options: Libp2pMdnsOptions) {
    checkOptions(options, "options");
    this.#options = options;
    const { clock, serviceName = "_p2p._udp.local", port = 5_353, periodMs = limits.libp2pMdnsPeriodMs } = options;
    this.#received = new RateLimit(clock, limits.multicastBurstMax, limits.multicastPeriodMs);
    // The log is rate-limited, because `@libp2p/mdns` reports every malformed message on the network as an error.
    const logger = limitedLogger({ ...options, linesPerSecondMax: 1 });
    const addressManager = { getAddresses: () => [...this.#addresses] };
    const components = { addressManager, logger: { forComponent: () => libp2pLogger(logger) } };
    // The cast is safe, because `@libp2p/mdns` uses only `getAddresses` of the address manager.
    this.#source = mdns({ interval: periodMs, serviceTag: serviceName, port })(
      components as unknown as MulticastDNSComponents,
    );
    this.#source.addEventListener("peer", ({ detail }) => this.#report(detail.id.toString(), detail.multiaddrs));
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    this.#onFound = onFound;
    await start(this.#source);
    // `multicast-dns` lists the network interfaces in a timer, where an exception would end the process. Its `update`
    // is therefore wrapped to emit a warning instead.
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

  /** Sets the addresses to advertise. Other programs learn of them at their next query. */
  setOwnAddresses(addresses: readonly string[]): void {
    const { peerId } = this.#options;
    this.#addresses = ownAddresses(addresses).map((address) => multiaddrOf(formatPeerAddress(address, peerId)));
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

/** For how many query periods a found address stays valid. It is more than one, because a peer may miss queries. */
const PERIODS_VALID = 4;

function multiaddrOf(address: string): Multiaddr {
  try {
    return multiaddr(address);
  } catch (cause) {
    throw new AspenError("invalid_request", `"${address}" is not a multiaddr that libp2p knows`, { cause });
  }
}

/**
 * Adapts a logger for libp2p. `@libp2p/mdns` reports everything as an error, but stops working only if it cannot bind its
 * port.
 */
function libp2pLogger(logger: Logger): Libp2pLogger {
  const error = (text: unknown, cause?: unknown): void => {
    const { code, syscall } = (cause ?? {}) as { readonly code?: unknown; readonly syscall?: unknown };
    // `multicast-dns` remembers by address where it has joined the group. When an interface gets another address, it
    // joins there again every five seconds, and the system answers that the socket is a member already.
    if (syscall === "addMembership" && code === "EADDRINUSE") return;
    const message =
      syscall === "bind" ? "@libp2p/mdns has failed" : "@libp2p/mdns has skipped a message or an interface";
    logger.log("warn", message, { text: String(text), error: cause });
  };
  return Object.assign(() => {}, { error, trace: () => {}, enabled: false, newScope: () => libp2pLogger(logger) });
}
