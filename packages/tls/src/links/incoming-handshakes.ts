/**
 * libp2p refuses new incoming connections while too many others have not finished their handshake. One host that opens
 * connections and sends nothing can so keep every other peer out. This workaround accepts the new connection, and
 * closes the oldest one of the host that has most of them (TL5 of SPEC.md).
 */
import { AspenError } from "@aspenjs/runtime";

interface RawConnection {
  abort(reason: Error): void;
}

export class IncomingHandshakes {
  readonly #handshakesMax: number;
  /** The connections that are in their handshake, by host, the oldest first. */
  readonly #hosts = new Map<string, Set<RawConnection>>();
  #count = 0;

  constructor(handshakesMax: number) {
    this.#handshakesMax = handshakesMax;
  }

  /**
   * Runs `handshake`, and counts the connection meanwhile. At the limit, it first closes the oldest connection of the
   * host that has the most.
   */
  async limit(host: string, connection: RawConnection, handshake: () => Promise<void>): Promise<void> {
    if (this.#count >= this.#handshakesMax) this.#closeOldest();
    const connections = this.#hosts.get(host) ?? new Set();
    this.#hosts.set(host, connections.add(connection));
    this.#count += 1;
    try {
      await handshake();
    } finally {
      this.#remove(host, connection);
    }
  }

  #closeOldest(): void {
    const [host, connections] = [...this.#hosts].reduce((most, one) => (one[1].size > most[1].size ? one : most));
    const [oldest] = connections;
    if (oldest === undefined) return;
    this.#remove(host, oldest);
    oldest.abort(new AspenError("resource_exhausted", "this host has too many connections without a handshake"));
  }

  /**
   * Stops counting a connection. It tolerates a second call, because `#closeOldest` removes a connection, and `limit`
   * removes it again when its handshake fails.
   */
  #remove(host: string, connection: RawConnection): void {
    const connections = this.#hosts.get(host);
    if (connections?.delete(connection) !== true) return;
    this.#count -= 1;
    if (connections.size === 0) this.#hosts.delete(host);
  }
}
