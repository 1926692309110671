import type { PeerId } from "@aspenjs/ports";
import type { SessionBackend, SessionLink } from "@aspenjs/tls/internal";
import { tcpAddressOf, type TlsConnections } from "@aspenjs/tls/internal/system";

/**
 * Links over TLS to peers that can be reached directly over TCP, and over libp2p to all others: through relays, over
 * WebSockets and QUIC. Both listen on the same ports (TI2 of SPEC.md).
 */
export class DirectBackend implements SessionBackend {
  readonly #libp2p: SessionBackend;
  readonly #connections: TlsConnections;

  constructor(libp2p: SessionBackend, connections: TlsConnections) {
    this.#libp2p = libp2p;
    this.#connections = connections;
  }

  get localPeerId(): PeerId {
    return this.#libp2p.localPeerId;
  }

  get addresses(): readonly string[] {
    return this.#libp2p.addresses;
  }

  start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#connections.start(onLink);
    return this.#libp2p.start(onLink);
  }

  async stop(): Promise<void> {
    await Promise.all([this.#connections.stop(), this.#libp2p.stop()]);
  }

  peerIdOf(address: string): PeerId | undefined {
    const target = tcpAddressOf(address);
    return target === undefined ? this.#libp2p.peerIdOf(address) : target.peerId;
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const target = tcpAddressOf(address);
    if (target === undefined) return this.#libp2p.dial(address, expected, signal);
    return this.#connections.dial(target, expected, signal);
  }
}
