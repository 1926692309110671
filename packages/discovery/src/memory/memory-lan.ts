/** Replaces `./mdns` in tests and simulations: peers find each other within one process, on any clock. */
import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import type { CancelTimer, Clock } from "@aspenjs/runtime";
import { copyData } from "@aspenjs/codec/internal";
import { A_CLOCK, A_FUNCTION, anExactObject, matching } from "@aspenjs/runtime/internal";
import { checkFound, checkText, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { ownAddresses } from "../peer-address.ts";

/** The peer and cluster that a discovery on a {@link MemoryLan} advertises. */
export interface MemoryDiscoveryOptions {
  readonly peerId: PeerId;
  /** Clusters with different ids do not find each other's nodes. */
  readonly clusterId: string;
}

const ADVERTISEMENT_PERIOD_MS = limits.interfacePeriodMs * limits.looksPerAdvertisement;
const checkOptions = anExactObject({ peerId: checkText, clusterId: checkText }, COMMON_NAMES);
const checkDiscovery = matching("a result of `createDiscovery`", (value) => value instanceof MemoryDiscovery);

/** A local network for tests and simulations, in which peers find each other within one process. */
export class MemoryLan {
  readonly #clock: Clock;
  readonly #discoveries = new Set<MemoryDiscovery>();

  constructor(clock: Clock) {
    A_CLOCK(clock, "clock");
    this.#clock = clock;
  }

  createDiscovery(options: MemoryDiscoveryOptions): PeerDiscovery {
    checkOptions(options, "options");
    return new MemoryDiscovery(this, this.#clock, options);
  }

  add(discovery: MemoryDiscovery): void {
    checkDiscovery(discovery, "discovery");
    this.#discoveries.add(discovery);
    for (const other of this.#discoveries) other.advertise();
  }

  remove(discovery: MemoryDiscovery): void {
    checkDiscovery(discovery, "discovery");
    this.#discoveries.delete(discovery);
  }

  send(from: MemoryDiscovery, peer: FoundPeer): void {
    checkDiscovery(from, "from");
    checkFound(peer, "peer");
    for (const discovery of this.#discoveries) {
      if (discovery === from || discovery.clusterId !== from.clusterId) continue;
      const copy = copyData(peer);
      this.#clock.defer(() => discovery.receive(copy));
    }
  }
}

class MemoryDiscovery implements PeerDiscovery {
  readonly clusterId: string;
  readonly #lan: MemoryLan;
  readonly #clock: Clock;
  readonly #peerId: PeerId;
  #addresses: readonly string[] = [];
  #onFound: ((peer: FoundPeer) => void) | undefined;
  #cancelTimer: CancelTimer = () => {};

  constructor(lan: MemoryLan, clock: Clock, { peerId, clusterId }: MemoryDiscoveryOptions) {
    this.#lan = lan;
    this.#clock = clock;
    this.#peerId = peerId;
    this.clusterId = clusterId;
  }

  async start(onFound: (peer: FoundPeer) => void): Promise<void> {
    A_FUNCTION(onFound, "onFound");
    this.#onFound = onFound;
    this.#lan.add(this);
  }

  setOwnAddresses(addresses: readonly string[]): void {
    this.#addresses = ownAddresses(addresses);
    this.advertise();
  }

  stop(): Promise<void> {
    this.#onFound = undefined;
    this.#cancelTimer();
    this.#lan.remove(this);
    return Promise.resolve();
  }

  receive(peer: FoundPeer): void {
    checkFound(peer, "peer");
    this.#onFound?.(peer);
  }

  advertise(): void {
    if (this.#onFound === undefined) return;
    this.#cancelTimer();
    this.#cancelTimer = this.#clock.setTimer(ADVERTISEMENT_PERIOD_MS, () => this.advertise());
    if (this.#addresses.length === 0) return;
    const expiresAtMs = this.#clock.nowMs() + limits.advertisementValidMs;
    this.#lan.send(this, { peerId: this.#peerId, addresses: this.#addresses, source: "memory", expiresAtMs });
  }
}
