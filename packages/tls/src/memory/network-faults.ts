import type { PeerId } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { A_BOOLEAN } from "@aspenjs/runtime/internal";
import { checkDelay, checkPartition, checkText } from "./memory-checks.ts";
import type { PipeConditions } from "./memory-pipe.ts";

/** The delay of each write. The order within a connection is kept. */
export type Delay =
  | { readonly kind: "fixed"; readonly ms: number }
  | { readonly kind: "uniform"; readonly minMs: number; readonly maxMs: number };

/** How two groups of peers are cut off from each other, and in which direction. */
export interface Partition {
  /** `stall`: connections stay open and no bytes arrive. `reset`: connections break, and new ones are refused. */
  readonly how: "stall" | "reset";
  readonly direction: "both" | "left_to_right";
}

/** How often a network changes bytes, and whether connections notice it. */
export interface Corruption {
  /** How many of a million writes get a changed byte. */
  readonly writesPerMillion: number;
  /**
   * `true`: the connection ends, as over libp2p, where Noise detects the change. `false`: the session receives the
   * changed bytes. It can detect a changed frame, but not a changed body.
   */
  readonly isDetected: boolean;
}

/**
 * Counts of the writes and of the faults injected into them, so that a test can check that its faults really occurred.
 */
export interface FaultCounts {
  writes: number;
  corruptedWrites: number;
  splitWrites: number;
}

const MILLION = 1_000_000;
const NO_DELAY: Delay = { kind: "fixed", ms: 0 };

/** The delays, partitions and corruption of an in-memory network. A test may change them at any time. */
export class NetworkFaults {
  corruption: Corruption | undefined;
  pieceBytesMax: number | undefined;
  readonly counts: FaultCounts = { writes: 0, corruptedWrites: 0, splitWrites: 0 };
  readonly #random: Random;
  readonly #delays = new Map<string, Delay>();
  readonly #stalled = new Set<string>();
  readonly #refused = new Set<string>();
  readonly #silent = new Set<string>();
  #delay: Delay = NO_DELAY;

  constructor(random: Random) {
    this.#random = random;
  }

  setDelay(delay: Delay, from?: PeerId, to?: PeerId): void {
    checkDelay(delay);
    if (from !== undefined || to !== undefined) {
      checkText(from, "from");
      checkText(to, "to");
    }
    if (from === undefined || to === undefined) this.#delay = { ...delay };
    else this.#delays.set(routeOf(from, to), { ...delay });
  }

  partition(left: PeerId, right: PeerId, partition: Partition): void {
    checkText(left, "left");
    checkText(right, "right");
    checkPartition(partition, "partition");
    const { how, direction } = partition;
    const routes = how === "stall" ? this.#stalled : this.#refused;
    routes.add(routeOf(left, right));
    if (direction === "both") routes.add(routeOf(right, left));
  }

  heal(left: PeerId, right: PeerId): void {
    checkText(left, "left");
    checkText(right, "right");
    for (const route of [routeOf(left, right), routeOf(right, left)]) {
      this.#stalled.delete(route);
      this.#refused.delete(route);
    }
  }

  healAll(): void {
    this.#stalled.clear();
    this.#refused.clear();
  }

  isStalled(from: PeerId, to: PeerId): boolean {
    return this.#stalled.has(routeOf(from, to));
  }

  setSilent(address: string, isSilent: boolean): void {
    checkText(address, "address");
    A_BOOLEAN(isSilent, "isSilent");
    if (isSilent) this.#silent.add(address);
    else this.#silent.delete(address);
  }

  isSilent(address: string): boolean {
    return this.#silent.has(address);
  }

  isRefused(from: PeerId, to: PeerId): boolean {
    return this.#refused.has(routeOf(from, to));
  }

  delayMs(from: PeerId, to: PeerId): number {
    const delay = this.#delays.get(routeOf(from, to)) ?? this.#delay;
    if (delay.kind === "fixed") return delay.ms;
    return delay.minMs + ((delay.maxMs - delay.minMs) * this.#random.below(MILLION)) / MILLION;
  }

  conditionsOf(from: PeerId, to: PeerId): PipeConditions {
    return {
      delayMs: () => this.delayMs(from, to),
      isStalled: () => this.isStalled(from, to),
      piecesOf: (bytes) => this.#piecesOf(bytes),
    };
  }

  #piecesOf(bytes: Uint8Array): readonly (Uint8Array | "broken")[] {
    this.counts.writes += 1;
    const { corruption } = this;
    if (corruption === undefined || this.#random.below(MILLION) >= corruption.writesPerMillion) {
      return this.#split(bytes);
    }
    this.counts.corruptedWrites += 1;
    if (corruption.isDetected) return ["broken"];
    const changed = bytes.slice();
    const position = this.#random.below(changed.byteLength);
    changed[position] = (changed[position] ?? 0) ^ (1 + this.#random.below(255));
    return this.#split(changed);
  }

  #split(bytes: Uint8Array): readonly Uint8Array[] {
    const { pieceBytesMax } = this;
    if (pieceBytesMax === undefined || bytes.byteLength <= 1) return [bytes];
    const pieces: Uint8Array[] = [];
    for (let start = 0; start < bytes.byteLength;) {
      const end = Math.min(bytes.byteLength, start + 1 + this.#random.below(pieceBytesMax));
      pieces.push(bytes.subarray(start, end));
      start = end;
    }
    if (pieces.length > 1) this.counts.splitWrites += 1;
    return pieces;
  }
}

function routeOf(from: PeerId, to: PeerId): string {
  return `${from} ${to}`;
}
