import type { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import type { ClientTransportOptions } from "@aspenjs/tls/internal";

/** Where a transport listens, and how peers reach it. */
export interface Libp2pTransportOptions extends ClientTransportOptions {
  /**
   * Multiaddrs such as `/ip4/0.0.0.0/tcp/7000`, `/ip6/::/tcp/7000`, `/ip4/0.0.0.0/tcp/7001/ws` or
   * `/ip4/0.0.0.0/udp/7000/quic-v1`. Port 0 picks a free one. Peers prefer earlier addresses.
   */
  readonly listen: readonly string[];
  /**
   * Addresses to report to peers instead of those in `listen`, for example a forwarded port. If all of them are URLs,
   * they replace only the WebSocket addresses.
   */
  readonly announce?: readonly string[];
  /**
   * The origins whose pages may connect over WebSockets, such as `https://app.example.org`, `https://*.example.org` or
   * `http://localhost:*`. By default all may. Programs that send no `Origin` header are not affected.
   */
  readonly allowedOrigins?: readonly string[] | undefined;
  /** Forwards links between peers that cannot reach each other, if the gate allows it. Off by default. */
  readonly isRelay?: boolean;
  /** Asks the router of this network to forward the ports, by UPnP. Off by default. */
  readonly isPortMapped?: boolean;
  /** A source of sockets that another HTTP server has accepted, which this transport serves as WebSockets. @internal */
  readonly upgrades?: UpgradeSource | undefined;
}

/**
 * Emits sockets whose unread bytes begin with an HTTP request for a WebSocket. The emitter's owner must close them
 * before the transport stops. @internal
 */
export type UpgradeSource = EventEmitter<{ socket: [Socket] }>;
