/**
 * An in-memory network: the same sessions as over libp2p, over pipes. It is deterministic for a given clock and random
 * generator. Its methods inject the faults of real networks and machines.
 */
import type { PeerGate, PeerId } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { Endpoint } from "../endpoint.ts";
import type { TransportLimits } from "../limits.ts";
import type { SessionBackend, SessionLink } from "../session-backend.ts";
import { wrongCall } from "../transport-error.ts";
import {
  checkCorruption,
  checkNetworkOptions,
  checkPieceBytesMax,
  checkText,
  checkTransportOptions,
} from "./memory-checks.ts";
import { MemoryConnection } from "./memory-connection.ts";
import { NetworkFaults, type Corruption, type Delay, type Partition } from "./network-faults.ts";

/** The clock and random numbers that decide when bytes arrive. */
export interface MemoryNetworkOptions {
  readonly clock: Clock;
  readonly random: Random;
}

/** Who may connect to a transport of a {@link MemoryNetwork}, and its limits. */
export interface MemoryTransportOptions {
  readonly gate: PeerGate;
  readonly logger?: Logger;
  readonly limits?: Partial<TransportLimits>;
}

const ADDRESS_PREFIX = "/memory/";

/** Creates a network within this process, for tests and simulations. */
export function createMemoryNetwork(options: MemoryNetworkOptions): MemoryNetwork {
  checkNetworkOptions(options, "options");
  return new MemoryNetwork(options);
}

/** Connects transports by in-memory pipes, and injects faults. The same clock and seed give the same run. */
export class MemoryNetwork {
  readonly faults: NetworkFaults;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #listeners = new Map<PeerId, (link: SessionLink) => void>();
  readonly #endpoints = new Map<PeerId, Endpoint>();
  readonly #connections = new Set<MemoryConnection>();

  constructor({ clock, random }: MemoryNetworkOptions) {
    this.#clock = clock;
    this.#random = random;
    this.faults = new NetworkFaults(random);
  }

  /** Creates the endpoint of a peer. A peer that has stopped or crashed can be created again, as after a restart. */
  createTransport(peerId: PeerId, options: MemoryTransportOptions): Endpoint {
    checkText(peerId, "peerId");
    checkTransportOptions(options, "options");
    if (this.#endpoints.has(peerId)) throw wrongCall("this peer has a transport already: stop or crash that one first");
    const endpoint = new Endpoint(this.#createBackend(peerId), {
      ...options,
      clock: this.#clock,
      random: this.#random,
    });
    this.#endpoints.set(peerId, endpoint);
    return endpoint;
  }

  /** Returns an address of the peer. Each value of `way` gives a different address that leads to the same endpoint. */
  addressOf(peerId: PeerId, way?: string): string {
    checkText(peerId, "peerId");
    if (way !== undefined) checkText(way, "way");
    return `${ADDRESS_PREFIX}${peerId}${way === undefined ? "" : `/${way}`}`;
  }

  /** Dials to a silent address get no answer, as if the machine were off or behind a firewall. */
  setSilent(address: string, isSilent: boolean): void {
    this.faults.setSilent(address, isSilent);
  }

  /** Sets the delay from one peer to another or, without peers, the default delay between all peers. */
  setDelay(delay: Delay, from?: PeerId, to?: PeerId): void {
    this.faults.setDelay(delay, from, to);
  }

  setCorruption(corruption: Corruption | undefined): void {
    checkCorruption(corruption, "corruption");
    this.faults.corruption = corruption === undefined ? undefined : { ...corruption };
  }

  /** Lets every write arrive in random pieces of at most this many bytes. */
  setPieceBytesMax(pieceBytesMax: number | undefined): void {
    checkPieceBytesMax(pieceBytesMax, "pieceBytesMax");
    this.faults.pieceBytesMax = pieceBytesMax;
  }

  partition(left: PeerId, right: PeerId, partition: Partition): void {
    this.faults.partition(left, right, partition);
    if (partition.how === "reset") this.resetConnections(left, right);
  }

  heal(left: PeerId, right: PeerId): void {
    this.faults.heal(left, right);
    for (const connection of this.#connections) connection.resume();
  }

  healAll(): void {
    this.faults.healAll();
    for (const connection of this.#connections) connection.resume();
  }

  /** Breaks the connections between two peers, or all connections of one. */
  resetConnections(left: PeerId, right?: PeerId): void {
    checkText(left, "left");
    if (right !== undefined) checkText(right, "right");
    for (const connection of [...this.#connections]) if (connection.joins(left, right)) connection.reset();
  }

  /** Ends a peer like `kill -9`: it stops listening, and its connections break without a goodbye. */
  async crash(peerId: PeerId): Promise<void> {
    checkText(peerId, "peerId");
    const endpoint = this.#endpoints.get(peerId);
    if (endpoint === undefined) throw wrongCall("this peer has no transport that could crash");
    this.#listeners.delete(peerId);
    this.resetConnections(peerId);
    await endpoint.stop();
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  #createBackend(peerId: PeerId): SessionBackend {
    return {
      localPeerId: peerId,
      addresses: [this.addressOf(peerId)],
      start: (onLink) => {
        this.#listeners.set(peerId, onLink);
        return Promise.resolve();
      },
      stop: () => {
        this.#listeners.delete(peerId);
        this.#endpoints.delete(peerId);
        return Promise.resolve();
      },
      peerIdOf: peerIdOfMemoryAddress,
      dial: (address, expected, signal) => this.#dial(peerId, address, expected, signal),
    };
  }

  /** The connection opens for the listener after one delay and for the dialler after two, as in a TCP handshake. */
  async #dial(from: PeerId, address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const to = peerIdOfMemoryAddress(address);
    if (expected !== undefined && expected !== to) {
      throw new AspenError("invalid_request", "the address names another peer");
    }
    await this.#passed(from, to, signal, () => this.faults.isSilent(address));
    const onLink = this.#listeners.get(to);
    if (onLink === undefined || this.faults.isRefused(from, to)) {
      throw new AspenError("unavailable", "no peer listens at this address");
    }
    const connection = new MemoryConnection(
      this.#clock,
      from,
      to,
      (source, target) => this.faults.conditionsOf(source, target),
      (closed) => this.#connections.delete(closed),
    );
    this.#connections.add(connection);
    onLink(connection.listenerLink);
    try {
      await this.#passed(to, from, signal);
    } catch (error) {
      connection.dialerLink.close();
      throw error;
    }
    return connection.dialerLink;
  }

  /**
   * Resolves after the network's delay from one peer to the other. If that direction is stalled or the packet is lost,
   * it never resolves, so the dial ends at its deadline.
   */
  #passed(from: PeerId, to: PeerId, signal: AbortSignal, isLost = (): boolean => false): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        cancelTimer();
        reject(signal.reason);
      };
      const cancelTimer = this.#clock.setTimer(this.faults.delayMs(from, to), () => {
        if (this.faults.isStalled(from, to) || isLost()) return;
        signal.removeEventListener("abort", onAbort);
        resolve();
      });
      signal.addEventListener("abort", onAbort, { once: true });
      if (signal.aborted) onAbort();
    });
  }
}

function peerIdOfMemoryAddress(address: string): PeerId {
  const [peerId = ""] = address.slice(ADDRESS_PREFIX.length).split("/");
  if (!address.startsWith(ADDRESS_PREFIX) || peerId === "") {
    throw new AspenError("invalid_request", "not a memory address");
  }
  return peerId;
}
