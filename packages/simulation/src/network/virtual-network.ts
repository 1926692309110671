/**
 * The simulated network. A connection is two pipes, one per direction. Sessions, framing, redialling and limits
 * are those of production.
 *
 * Invariants:
 *   SN1  A process is notified of network events in events of its own, so a paused or dead process is not.
 *   SN2  Like TCP, a connection keeps order and loses no bytes before its end. Lost segments only arrive late.
 */
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { SessionBackend, SessionLink } from "@aspenjs/transport";
import { sameIdentityError } from "@aspenjs/transport/internal";
import type { SimulatedProcess } from "../machine/simulated-process.ts";
import type { VirtualTime } from "../time/virtual-time.ts";
import { NetworkConditions, type RouteQuality } from "./network-conditions.ts";
import { VirtualLink } from "./virtual-link.ts";
import { VirtualPipe } from "./virtual-pipe.ts";

const CLOSED_PORT = Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" });

/** One direction between two peers. */
export type Route = readonly [from: PeerId, to: PeerId];

interface Listener extends Endpoint {
  readonly onLink: (link: SessionLink) => void;
}

interface Connection {
  readonly ends: readonly [VirtualEnd, VirtualEnd];
  readonly pipes: readonly [VirtualPipe, VirtualPipe];
}

interface VirtualEnd {
  readonly peerId: PeerId;
  readonly process: SimulatedProcess;
  readonly link: VirtualLink;
}

const ADDRESS_PREFIX = "/simulated/";
const HOST_ADDRESS = /^\/(?:ip4|dns)\/([^/]+)\/tcp\/\d+(?:\/p2p\/(.+))?$/;

export class VirtualNetwork {
  readonly conditions: NetworkConditions;
  /** The IP addresses of each host name. A dial takes the first one. */
  readonly names = new Map<string, readonly string[]>();
  readonly #time: VirtualTime;
  /** The listening endpoints, by IP address, or by peer id if an endpoint has no address. */
  readonly #listeners = new Map<string, Listener>();
  readonly #connections = new Set<Connection>();

  constructor(time: VirtualTime, random: SeededRandom, quality: RouteQuality) {
    this.#time = time;
    this.conditions = new NetworkConditions(random, quality);
  }

  addressOf(peerId: PeerId): string {
    return ADDRESS_PREFIX + peerId;
  }

  /** Creates the network backend through which one endpoint of a process listens and dials. */
  createBackend(process: SimulatedProcess, peerId: PeerId, ipAddress?: string): SessionBackend {
    const host = ipAddress ?? peerId;
    return {
      localPeerId: peerId,
      addresses: [ipAddress === undefined ? this.addressOf(peerId) : `/ip4/${ipAddress}/tcp/7600/p2p/${peerId}`],
      start: (onLink) => {
        this.#listeners.set(host, { peerId, process, onLink });
        return Promise.resolve();
      },
      stop: () => {
        if (this.#listeners.get(host)?.process === process) this.#listeners.delete(host);
        return Promise.resolve();
      },
      peerIdOf: (address) => parseAddress(address).peerId,
      dial: (address, expected, signal) => this.#dial({ process, peerId, address, expected, signal }),
    };
  }

  /**
   * Closes the connections of a dead process. The other ends are notified by a reset, unless the machine is down too.
   */
  noteDeath(process: SimulatedProcess, isReset: boolean): void {
    for (const [peerId, listener] of this.#listeners) if (listener.process === process) this.#listeners.delete(peerId);
    for (const { ends } of this.#connections) {
      for (const end of ends) if (end.process === process) end.link.abandon(isReset);
    }
  }

  /** A restarted machine has forgotten its connections. The other ends are notified when they next write. */
  noteRestart(peerId: PeerId): void {
    for (const connection of this.#connections) {
      for (const [position, { peerId: own, link }] of connection.ends.entries()) {
        if (own !== peerId || !link.isClosed) continue;
        link.forget();
        this.#resetIfForgotten(connection, position);
      }
    }
  }

  /** Breaks the connections between two peers and notifies both. */
  reset(left: PeerId, right: PeerId): void {
    for (const { ends } of this.#connections) {
      const peerIds = ends.map(({ peerId }) => peerId);
      if (peerIds.includes(left) && peerIds.includes(right)) for (const end of ends) this.#notifyLost(end);
    }
  }

  /** Stops all bytes on these routes; connections stay open. @returns a function that ends this cut, not others */
  cut(routes: readonly Route[]): () => void {
    const ends = routes.map(([from, to]) => this.conditions.stall(from, to));
    return () => {
      for (const end of ends) end();
      this.#resume();
    };
  }

  /** Breaks the connections on these routes, except stalled ones, and cuts the routes. */
  sever(routes: readonly Route[]): () => void {
    const { conditions } = this;
    for (const [from, to] of routes) if (!conditions.isStalled(from, to)) this.reset(from, to);
    const ends = routes.map(([from, to]) => conditions.refuse(from, to));
    const heal = this.cut(routes);
    return () => {
      for (const end of ends) end();
      heal();
    };
  }

  #resume(): void {
    for (const connection of this.#connections) {
      for (const pipe of connection.pipes) pipe.scheduleArrival();
      for (const position of connection.ends.keys()) this.#resetIfForgotten(connection, position);
    }
  }

  /**
   * Resets a connection that a restarted machine has forgotten once data arrives for it, unless the route is stalled.
   */
  #resetIfForgotten({ ends, pipes }: Connection, position: number): void {
    const [own, other] = position === 0 ? ends : [ends[1], ends[0]];
    const pipe = position === 0 ? pipes[1] : pipes[0];
    if (!own.link.isForgotten || !pipe.hasUnread) return;
    this.#afterDelay(other.peerId, own.peerId, () => {
      this.#afterDelay(own.peerId, other.peerId, () => other.process.run(() => other.link.lose()));
    });
  }

  #notifyLost(end: VirtualEnd): void {
    this.#time.after(0, () => end.process.run(() => end.link.lose()));
  }

  /** Opens a connection. As with TCP, the listener learns of it after one network delay, and the dialler after two. */
  #dial(call: DialCall): Promise<SessionLink> {
    const { process, peerId: from, address, expected, signal } = call;
    return new Promise((resolve, reject) => {
      const { host: name, peerId: named = expected } = parseAddress(address);
      const host = this.names.get(name)?.[0] ?? name;
      const to = this.#listeners.get(host)?.peerId ?? host;
      if (expected !== undefined && expected !== named) {
        throw new AspenError("invalid_request", "the address names another peer");
      }
      if (!process.operate()) return;
      signal.addEventListener("abort", () => reject(signal.reason as Error), { once: true });
      const refuse = (error: AspenError): void => this.#afterDelay(to, from, () => process.run(() => reject(error)));
      this.#afterDelay(from, to, () => {
        const listener = this.#listeners.get(host);
        if (listener?.peerId !== to || this.conditions.isRefused(from, to)) {
          // "Connection refused" is the cause only if nothing listens, because a blocked route gives no such answer.
          const cause = listener === undefined ? CLOSED_PORT : undefined;
          return refuse(new AspenError("unavailable", "no endpoint listens at this address", { cause }));
        }
        if (to === from) return refuse(sameIdentityError(listener.process === process));
        if (to !== (named ?? to)) {
          return refuse(new AspenError("unavailable", "another peer has answered", { details: { answeredBy: to } }));
        }
        listener.process.run(() => {
          const { dialled, accepted } = this.#connect(
            { peerId: from, process },
            { peerId: to, process: listener.process },
          );
          listener.onLink(accepted);
          this.#afterDelay(to, from, () => process.run(() => (signal.aborted ? dialled.close() : resolve(dialled))));
        });
      });
    });
  }

  /** Calls `then` after one network delay. On a stalled route it is never called, so a dial ends with its deadline. */
  #afterDelay(from: PeerId, to: PeerId, then: () => void): void {
    const route = this.conditions.route(from, to);
    const { delayUs } = this.conditions.transmit(route, 0);
    this.#time.after(delayUs, () => {
      if (!route.isStalled) then();
    });
  }

  #connect(dialer: Endpoint, listener: Endpoint): { readonly dialled: VirtualLink; readonly accepted: VirtualLink } {
    const forward = this.#createPipe(dialer, listener);
    const backward = this.#createPipe(listener, dialer);
    const onClosed = (): void => {
      if (dialled.isClosed && accepted.isClosed) this.#connections.delete(connection);
    };
    const dialled = new VirtualLink({
      peerId: listener.peerId,
      isDialer: true,
      process: dialer.process,
      outgoing: forward,
      incoming: backward,
      onClosed,
    });
    const accepted = new VirtualLink({
      peerId: dialer.peerId,
      isDialer: false,
      process: listener.process,
      outgoing: backward,
      incoming: forward,
      onClosed,
    });
    const connection: Connection = {
      ends: [
        { ...dialer, link: dialled },
        { ...listener, link: accepted },
      ],
      pipes: [forward, backward],
    };
    this.#connections.add(connection);
    backward.onUnread(() => this.#resetIfForgotten(connection, 0));
    forward.onUnread(() => this.#resetIfForgotten(connection, 1));
    return { dialled, accepted };
  }

  #createPipe(from: Endpoint, to: Endpoint): VirtualPipe {
    const conditions = this.conditions.route(from.peerId, to.peerId);
    const route = {
      transmit: (byteLength: number) => this.conditions.transmit(conditions, byteLength),
      isStalled: () => conditions.isStalled,
    };
    return new VirtualPipe(this.#time, route, from.process, to.process);
  }
}

interface Endpoint {
  readonly peerId: PeerId;
  readonly process: SimulatedProcess;
}

interface DialCall extends Endpoint {
  readonly address: string;
  readonly expected: PeerId | undefined;
  readonly signal: AbortSignal;
}

function parseAddress(address: string): { readonly host: string; readonly peerId: PeerId | undefined } {
  const [, host, named] = HOST_ADDRESS.exec(address) ?? [];
  if (host !== undefined) return { host, peerId: named };
  if (!address.startsWith(ADDRESS_PREFIX) || address.length === ADDRESS_PREFIX.length) {
    throw new AspenError("invalid_request", "not a simulated address");
  }
  const peerId = address.slice(ADDRESS_PREFIX.length);
  return { host: peerId, peerId };
}
