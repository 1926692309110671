/**
 * Simulated discovery, modelled on multicast DNS. A process announces itself when it starts and then periodically, and
 * the running ones answer a newcomer. Each announcement reaches each process after a delay of its own, or is lost if
 * the route is cut. Like a real one, it stays valid for a while after its sender has died.
 */
import type { FoundPeer, PeerDiscovery, PeerId } from "@aspenjs/ports";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SimulatedProcess, World } from "@aspenjs/simulation/internal";

type VirtualTime = World["time"];
type NetworkConditions = World["network"]["conditions"];

/**
 * The longest delay. Instances are promised to form one cluster only if they find each other within the 3 s for which a
 * search has to settle (MF10), and they need the rest of that time to connect.
 */
export const DISCOVERY_DELAY_MS_MAX = 2_400;
const PERIOD_MS = 15_000;
const VALID_MS = 60_000;

interface Announcer {
  readonly peerId: PeerId;
  readonly process: SimulatedProcess;
  addresses: readonly string[];
  onFound: (peer: FoundPeer) => void;
}

export class VirtualDiscovery {
  /** Returns the delay of one announcement. A step may replace it, to decide who finds whom first. */
  delayMsOf: (from: PeerId, to: PeerId) => number;
  readonly #time: VirtualTime;
  readonly #conditions: NetworkConditions;
  readonly #announcers = new Set<Announcer>();

  constructor(time: VirtualTime, conditions: NetworkConditions, random: SeededRandom) {
    this.#time = time;
    this.#conditions = conditions;
    const delayMsMax = random.pick([120, 1_000, DISCOVERY_DELAY_MS_MAX]);
    this.delayMsOf = () => random.below(delayMsMax);
  }

  createSource(process: SimulatedProcess, peerId: PeerId): PeerDiscovery {
    const own: Announcer = { peerId, process, addresses: [], onFound: () => {} };
    const announce = (): void => {
      if (!this.#announcers.has(own)) return;
      for (const other of this.#announcers) this.#send(own, other);
      process.clock.setTimer(PERIOD_MS, announce);
    };
    return {
      start: async (onFound) => {
        own.onFound = onFound;
        for (const other of this.#announcers) {
          if (other.process.isAlive) other.process.run(() => this.#send(other, own));
          else this.#announcers.delete(other);
        }
        this.#announcers.add(own);
        announce();
      },
      // The addresses of a simulated process never change, so they need no announcement of their own.
      setOwnAddresses: (addresses) => void (own.addresses = addresses),
      stop: async () => void this.#announcers.delete(own),
    };
  }

  #send({ peerId, addresses, process }: Announcer, to: Announcer): void {
    if (peerId === to.peerId || !process.isAlive || this.#conditions.isStalled(peerId, to.peerId)) return;
    const deliver = (): void => {
      if (!this.#announcers.has(to)) return;
      to.onFound({ peerId, addresses, source: "simulated", expiresAtMs: to.process.clock.nowMs() + VALID_MS });
    };
    this.#time.after(this.delayMsOf(peerId, to.peerId) * 1_000, () => to.process.run(deliver));
  }
}
