/**
 * Peers on the same network, by multicast DNS. A node advertises its addresses when it starts, when they change, after
 * a query and periodically. It sends a query when it starts and when it joins another network. The messages are not
 * signed: any host on the network can read and forge them, so they are only hints.
 */
import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import {
  A_BOOLEAN,
  A_CLOCK,
  A_FUNCTION,
  A_LOGGER,
  A_RANDOM,
  anExactObject,
  aText,
  optional,
} from "@aspenjs/runtime/internal";
import { checkPort, checkText, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { isLoopback, ownAddresses } from "../peer-address.ts";
import { RateLimit } from "../rate-limit.ts";
import {
  decodeMdnsMessage,
  encodeAdvertisement,
  encodeQuery,
  serviceNameOf,
  type Advertisement,
} from "./mdns-message.ts";
import { ipv4Interfaces, MulticastSockets } from "./multicast-sockets.ts";

/** Which cluster to look for on the local network, and on which port. */
export interface MdnsDiscoveryOptions {
  readonly peerId: PeerId;
  /** Clusters with different ids do not find each other's nodes. */
  readonly clusterId: string;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The UDP port of multicast DNS, 5353 by default. Nodes with different ports do not find each other. */
  readonly port?: number;
  /** Uses the loopback interface as well, to find peers on the same machine. */
  readonly isLoopbackUsed?: boolean;
}

const PORT = 5_353;
/** A service instance is named by one DNS label (RFC 1035, section 2.3.4). */
const LABEL_BYTES_MAX = 63;
const checkOptions = anExactObject(
  {
    peerId: aText({ nonEmpty: true, bytesMax: LABEL_BYTES_MAX }),
    clusterId: checkText,
    clock: A_CLOCK,
    random: A_RANDOM,
    logger: A_LOGGER,
    port: checkPort,
    isLoopbackUsed: optional(A_BOOLEAN),
  },
  COMMON_NAMES,
);

interface Running {
  readonly kind: "running";
  readonly onFound: (peer: FoundPeer) => void;
  readonly sockets: MulticastSockets;
  cancelTimer: CancelTimer;
  cancelAnswer: CancelTimer | undefined;
}

/** Finds the cluster's nodes on the local network by multicast DNS. Its messages are unsigned hints. */
export class MdnsDiscovery implements PeerDiscovery {
  readonly #options: MdnsDiscoveryOptions;
  readonly #service: string;
  readonly #received: RateLimit;
  #addresses: readonly string[] = [];
  #advertisedAtMs = Number.NEGATIVE_INFINITY;
  #state: Running | { readonly kind: "idle" } = { kind: "idle" };

  constructor(options: MdnsDiscoveryOptions) {
    checkOptions(options, "options");
    this.#options = options;
    this.#service = serviceNameOf(options.clusterId);
    this.#received = new RateLimit(options.clock, limits.multicastBurstMax, limits.multicastPeriodMs);
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    const { port = PORT, isLoopbackUsed = false, logger } = this.#options;
    const sockets = new MulticastSockets({
      port,
      interfaces: () => ipv4Interfaces().filter(({ isInternal }) => isLoopbackUsed || !isInternal),
      onMessage: (bytes) => this.#receive(bytes),
      logger,
    });
    const running: Running = { kind: "running", onFound, sockets, cancelTimer: () => {}, cancelAnswer: undefined };
    this.#state = running;
    const { added, error } = await sockets.refresh();
    if (this.#state !== running) return;
    if (added.length === 0 && error !== undefined) {
      await this.stop();
      throw new AspenError("unavailable", "multicast DNS cannot be used on this machine", { cause: error });
    }
    sockets.send(() => encodeQuery(this.#service));
    this.#advertise();
    this.#tick(running, 0);
  }

  setOwnAddresses(addresses: readonly string[]): void {
    const next = ownAddresses(addresses);
    if (next.join("\n") === this.#addresses.join("\n")) return;
    this.#addresses = next;
    // The sockets are refreshed before advertising, because new addresses often come with a new interface.
    if (this.#state.kind === "running") void this.#refreshSockets(this.#state, true);
  }

  stop(): Promise<void> {
    if (this.#state.kind === "running") {
      this.#state.cancelTimer();
      this.#state.cancelAnswer?.();
      this.#state.sockets.close();
    }
    this.#state = { kind: "idle" };
    return Promise.resolve();
  }

  /** Checks the network interfaces periodically, and advertises at one in every `looksPerAdvertisement` checks. */
  #tick(running: Running, checks: number): void {
    const { clock, random } = this.#options;
    const jitterMs = random.below(limits.interfacePeriodMs / 5);
    running.cancelTimer = clock.setTimer(limits.interfacePeriodMs - jitterMs, () => {
      void this.#refreshSockets(running, checks % limits.looksPerAdvertisement === 0);
      this.#tick(running, checks + 1);
    });
  }

  async #refreshSockets(running: Running, isDue: boolean): Promise<void> {
    const { added } = await running.sockets.refresh();
    if (this.#state !== running) return;
    if (added.length > 0) running.sockets.send(() => encodeQuery(this.#service));
    if (isDue || added.length > 0) this.#advertise();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#state.kind !== "running" || !this.#received.tryTake()) return;
    const message = decodeMdnsMessage(bytes, this.#service);
    if (message?.kind === "query") this.#answerSoon(this.#state);
    else if (message?.kind === "advertisement") this.#report(this.#state, message.advertisement);
  }

  #report({ onFound }: Running, { peerId, addresses, validMs }: Advertisement): void {
    if (peerId === this.#options.peerId) return;
    const expiresAtMs = this.#options.clock.nowMs() + Math.min(validMs, limits.advertisementValidMs);
    onFound({ peerId, addresses, source: "mdns", expiresAtMs });
  }

  /**
   * Answers a query after a short random delay, because a query reaches all nodes at once. One answer covers all
   * queries of that time. A query right after an answer may come from a node that has missed it, so it is answered too,
   * `answerPeriodMs` later (RFC 6762, section 6).
   */
  #answerSoon(running: Running): void {
    const { clock, random } = this.#options;
    const quietMs = Math.max(0, this.#advertisedAtMs + limits.answerPeriodMs - clock.nowMs());
    running.cancelAnswer ??= clock.setTimer(quietMs + random.below(limits.answerDelayMsMax), () => {
      running.cancelAnswer = undefined;
      this.#advertise();
    });
  }

  #advertise(): void {
    if (this.#state.kind !== "running") return;
    const { peerId, clock } = this.#options;
    this.#advertisedAtMs = clock.nowMs();
    this.#state.sockets.send((interfaceAddress) => {
      // Only nodes on this machine, which listen on the loopback interface, can use loopback addresses.
      const isLoopbackInterface = interfaceAddress.startsWith("127.");
      const addresses = this.#addresses.filter((address) => isLoopbackInterface || !isLoopback(address));
      if (addresses.length === 0) return undefined;
      return encodeAdvertisement(this.#service, { peerId, addresses, validMs: limits.advertisementValidMs });
    });
  }
}
