import { once } from "node:events";
import { createServer, isIP, type Server, type Socket } from "node:net";
import type { PeerId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { HandshakeQueue, LISTEN_BACKLOG } from "../links/handshake-queue.ts";
import type { LinkParts } from "../links/link-parts.ts";
import { tcpAddressOf, type TcpAddress } from "../links/tcp-address.ts";
import type { SessionBackend, SessionLink } from "../session-backend.ts";
import { TlsConnections } from "./tls-connections.ts";

const WILDCARDS: ReadonlySet<string> = new Set(["0.0.0.0", "::"]);
/** A link-local address is valid only together with an interface, which an address for peers cannot name. */
const LINK_LOCAL = /^(169\.254\.|fe80:)/i;
const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/)/;

/** Links over TLS alone. It listens on TCP ports of its own, and closes connections that do not begin with TLS. */
export class TlsBackend implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly #listen: readonly TcpAddress[];
  readonly #parts: LinkParts;
  readonly #connections: TlsConnections;
  readonly #queue: HandshakeQueue;
  readonly #servers = new Map<Server, TcpAddress>();
  #starting: Promise<void> | undefined;

  constructor(listen: readonly TcpAddress[], parts: LinkParts) {
    this.localPeerId = parts.identity.peerId;
    this.#listen = listen;
    this.#parts = parts;
    this.#connections = new TlsConnections(parts);
    this.#queue = new HandshakeQueue(parts.clock, parts.limits);
  }

  /** Loopback addresses come last, because another machine that dials them reaches itself. */
  get addresses(): readonly string[] {
    return [...this.#servers.values()]
      .flatMap(({ host, port }) =>
        this.#hostsAt(host).map((one) => `${partOf(one)}/tcp/${port}/p2p/${this.localPeerId}`),
      )
      .toSorted((left, right) => Number(LOOPBACK.test(left)) - Number(LOOPBACK.test(right)));
  }

  start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#connections.start(onLink);
    this.#starting = this.#openPorts();
    return this.#starting;
  }

  async stop(): Promise<void> {
    // A port that is still opening would otherwise stay open. The caller of `start` gets that call's error.
    await Promise.allSettled([this.#starting]);
    await this.#close();
  }

  peerIdOf(address: string): PeerId | undefined {
    return requireTcpAddress(address).peerId;
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const link = await this.#connections.dial(requireTcpAddress(address), expected, signal);
    if (link !== undefined) return link;
    throw new AspenError("unavailable", "the port is open, but did not complete the TLS handshake of this transport");
  }

  /** Opens all ports or none. */
  async #openPorts(): Promise<void> {
    try {
      for (const address of this.#listen) await this.#openPort(address);
    } catch (error) {
      await this.#close();
      throw error;
    }
  }

  async #openPort(address: TcpAddress): Promise<void> {
    const { host, port } = address;
    const server = createServer({ noDelay: true, keepAlive: true }, (socket) => this.#accept(socket));
    await once(server.listen({ host, port, backlog: LISTEN_BACKLOG, ipv6Only: isIP(host) === 6 }), "listening");
    // Without a listener, a connection that cannot be accepted would end the process. The port stays open.
    server.on("error", (error) => this.#parts.logger.log("warn", "a connection could not be accepted", { error }));
    const bound = server.address();
    this.#servers.set(server, { ...address, port: typeof bound === "object" && bound !== null ? bound.port : port });
  }

  #accept(socket: Socket): void {
    const close = (): void => void socket.destroy();
    this.#queue.add(socket.remoteAddress ?? "", socket, () => this.#connections.accept(socket, close));
  }

  async #close(): Promise<void> {
    const closed = [...this.#servers.keys()].map((server) => once(server.close(), "close"));
    this.#servers.clear();
    this.#queue.stop();
    await Promise.all([...closed, this.#connections.stop()]);
  }

  /** Returns the hosts at which peers reach a port that listens on `host`: one per interface for a wildcard. */
  #hostsAt(host: string): readonly string[] {
    if (!WILDCARDS.has(host)) return [host];
    return this.#parts.interfaces.all.filter((one) => isIP(one) === isIP(host) && !LINK_LOCAL.test(one));
  }
}

/** Returns the part of a multiaddr that names a host, such as `/ip4/10.0.0.1`. */
function partOf(host: string): string {
  return isIP(host) === 0 ? `/dns/${host}` : `/ip${isIP(host)}/${host}`;
}

/** Returns the error for an address that this backend can neither dial nor listen on, or else `undefined`. */
export function refusalOfAddress(address: string): AspenError | undefined {
  return tcpAddressOf(address) === undefined ? notTcpAddress(address) : undefined;
}

export function requireTcpAddress(address: string): TcpAddress {
  const parsed = tcpAddressOf(address);
  if (parsed === undefined) throw notTcpAddress(address);
  return parsed;
}

function notTcpAddress(address: string): AspenError {
  const forms = "write /ip4/HOST/tcp/PORT, /ip6/HOST/tcp/PORT or /dns/NAME/tcp/PORT";
  const others = "WebSockets, QUIC and relays need @aspenjs/transport";
  return new AspenError("invalid_request", `${JSON.stringify(address)} is not a TCP address: ${forms}; ${others}`);
}
