import type { PeerId } from "@aspenjs/ports";
import type { Ratio, SeededRandom } from "@aspenjs/runtime/deterministic";
import { Overrides } from "../overrides.ts";

/** The network between two machines, in one direction. */
export interface RouteQuality {
  readonly delayUsMin: number;
  readonly delayUsMax: number;
  /** Share of the writes that are delayed by up to `slowUsMax` more. */
  readonly slow: Ratio;
  readonly slowUsMax: number;
  /** Share of the segments that are lost. TCP sends them again, so they arrive late. */
  readonly loss: Ratio;
  /** Share of the writes that arrive changed. As with real encryption, the receiver notices and ends the connection. */
  readonly corruption: Ratio;
  /** The bandwidth of the route. 0 means unlimited. */
  readonly bytesPerMs: number;
}

/** Counts of what the network did, which show whether a run has met its faults. */
export interface NetworkCounts {
  writes: number;
  lostSegments: number;
  corruptedWrites: number;
}

/** What happens to one write. */
export interface Transmission {
  readonly delayUs: number;
  /** Time that the bytes occupy the route. */
  readonly sendingUs: number;
  readonly isCorrupted: boolean;
}

const RETRANSMIT_US = 200_000;
const RETRANSMITS_MAX = 6;

/** The faults that currently apply to one direction between two peers. */
class NetworkRoute {
  readonly stalls = new Overrides<boolean>(false);
  readonly refusals = new Overrides<boolean>(false);
  /** The quality of this route. While it is `undefined`, the quality of the whole network applies. */
  readonly qualities = new Overrides<RouteQuality | undefined>(undefined);

  get isStalled(): boolean {
    return this.stalls.current;
  }
}

/** The quality of every route, and which routes are cut. */
export class NetworkConditions {
  readonly counts: NetworkCounts = { writes: 0, lostSegments: 0, corruptedWrites: 0 };
  readonly #random: SeededRandom;
  readonly #routes = new Map<string, NetworkRoute>();
  readonly #qualities: Overrides<RouteQuality>;

  constructor(random: SeededRandom, quality: RouteQuality) {
    this.#random = random;
    this.#qualities = new Overrides(quality);
  }

  /** Sets the quality of all routes without one of their own. Like the methods below, it returns an undo function. */
  overrideQuality(quality: RouteQuality): () => void {
    return this.#qualities.add(quality);
  }

  overrideRouteQuality(from: PeerId, to: PeerId, quality: RouteQuality): () => void {
    return this.route(from, to).qualities.add(quality);
  }

  /** Stops all bytes in this direction. Connections stay open. */
  stall(from: PeerId, to: PeerId): () => void {
    return this.route(from, to).stalls.add(true);
  }

  /** Refuses new connections. */
  refuse(from: PeerId, to: PeerId): () => void {
    return this.route(from, to).refusals.add(true);
  }

  isStalled(from: PeerId, to: PeerId): boolean {
    return this.route(from, to).isStalled;
  }

  isRefused(from: PeerId, to: PeerId): boolean {
    return this.route(from, to).refusals.current;
  }

  /** Returns the state of one direction. Connections keep this object, so that a write does not have to look it up. */
  route(from: PeerId, to: PeerId): NetworkRoute {
    const name = `${from} ${to}`;
    return this.#routes.getOrInsertComputed(name, () => new NetworkRoute());
  }

  transmit(route: NetworkRoute, byteLength: number): Transmission {
    const random = this.#random;
    const quality = route.qualities.current ?? this.#qualities.current;
    let delayUs = random.between(quality.delayUsMin, quality.delayUsMax);
    if (random.chance(quality.slow)) delayUs += random.below(quality.slowUsMax);
    let lostCount = 0;
    while (lostCount < RETRANSMITS_MAX && random.chance(quality.loss)) {
      delayUs += RETRANSMIT_US * 2 ** lostCount;
      lostCount += 1;
    }
    const isCorrupted = random.chance(quality.corruption);
    this.counts.writes += 1;
    this.counts.lostSegments += lostCount;
    if (isCorrupted) this.counts.corruptedWrites += 1;
    const sendingUs = quality.bytesPerMs === 0 ? 0 : Math.ceil((byteLength * 1_000) / quality.bytesPerMs);
    return { delayUs, sendingUs, isCorrupted };
  }
}
