import type { PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { isError } from "@aspenjs/runtime/internal";
import type { Connection, PeerId as Libp2pPeerId, Stream } from "@libp2p/interface";
import type { Multiaddr } from "@multiformats/multiaddr";
import type { Libp2p } from "libp2p";
import {
  errorFrom,
  sameIdentityError,
  type TransportLimits,
  type SessionBackend,
  type SessionLink,
} from "@aspenjs/tls/internal";
import { addressOfPeer, peerIdOfAddress } from "./addresses.ts";
import { dialError, type HandshakeQueue } from "@aspenjs/tls/internal/system";
import { Libp2pLink } from "./libp2p-link.ts";
import type { DirectDials } from "./workarounds/direct-dials.ts";
import type { OwnAddresses } from "./workarounds/own-addresses.ts";
import type { SelfDials } from "./workarounds/self-dials.ts";

/** The only protocol that libp2p negotiates. All protocols of Aspen travel inside its stream. */
const SESSION_PROTOCOL = "/aspen/session/1";

/** The services that this package adds to its libp2p node. */
export interface OwnServices extends Record<string, unknown> {
  readonly ownAddresses: OwnAddresses;
  readonly directDials: DirectDials;
  readonly selfDials: SelfDials;
}

/** Links over libp2p: each is a connection with one stream, which the dialling side opens. */
export class Libp2pBackend implements SessionBackend {
  readonly localPeerId: PeerId;
  readonly #node: Libp2p<OwnServices>;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #queue: HandshakeQueue;
  /** Incoming connections whose peer has not opened the session's stream yet, the oldest first, with their timeouts. */
  readonly #withoutStream = new Map<Connection, CancelTimer>();

  constructor(node: Libp2p<OwnServices>, clock: Clock, limits: TransportLimits, queue: HandshakeQueue) {
    this.localPeerId = node.peerId.toString();
    this.#node = node;
    this.#clock = clock;
    this.#limits = limits;
    this.#queue = queue;
  }

  get addresses(): readonly string[] {
    return this.#node.services.ownAddresses.all;
  }

  async start(onLink: (link: SessionLink) => void): Promise<void> {
    this.#node.addEventListener("connection:open", (event) => this.#onConnection(event.detail));
    this.#node.addEventListener("connection:close", (event) => this.#cancelStreamTimer(event.detail));
    await this.#node.handle(
      SESSION_PROTOCOL,
      (stream, connection) => {
        this.#cancelStreamTimer(connection);
        onLink(new Libp2pLink(stream, connection));
      },
      { maxInboundStreams: 1, maxOutboundStreams: 1 },
    );
    try {
      await this.#node.start();
    } catch (error) {
      throw listenError(error);
    }
    const { missing } = this.#node.services.ownAddresses;
    if (missing.length > 0) {
      throw new Error(`${missing.join(" and ")}: the port is taken, or this machine does not have the address`);
    }
  }

  async stop(): Promise<void> {
    for (const cancelTimer of this.#withoutStream.values()) cancelTimer();
    this.#withoutStream.clear();
    this.#queue.stop();
    await this.#node.stop();
  }

  peerIdOf(address: string): PeerId | undefined {
    return peerIdOfAddress(address);
  }

  async dial(address: string, expected: PeerId | undefined, signal: AbortSignal): Promise<SessionLink> {
    const target = addressOfPeer(address, expected);
    // libp2p closes a socket when its dial signal aborts, even after the link is open. So the dial gets a signal of its
    // own, which follows the caller's only until the dial has ended.
    const dialling = new AbortController();
    const onAbort = (): void => dialling.abort(signal.reason);
    signal.addEventListener("abort", onAbort, { once: true });
    if (signal.aborted) onAbort();
    try {
      const connection = await this.#node.services.directDials.dial(target, dialling.signal);
      const stream = await this.#openStream(connection, dialling.signal);
      return new Libp2pLink(stream, connection);
    } catch (error) {
      throw this.#sameKeyError(error, target, dialling.signal) ?? dialError(error, signal);
    } finally {
      signal.removeEventListener("abort", onAbort);
    }
  }

  /**
   * Returns the error for a dial that reached a peer with this endpoint's own key, which is either this endpoint or a
   * clone of it (TO3). Returns `undefined` if the dial failed for another reason.
   */
  #sameKeyError(cause: unknown, target: Multiaddr, dial: AbortSignal): AspenError | undefined {
    if (!isError(cause) || cause.name !== "InvalidPeerIdError") return undefined;
    const { selfDials, ownAddresses } = this.#node.services;
    const isOwn = selfDials.isOwn(dial) ?? (ownAddresses.listensAt(target) || undefined);
    if (isOwn !== undefined) return sameIdentityError(isOwn);
    const problem = "the peer there has the key of this node, so it runs on a clone of its directory";
    return new AspenError(
      "unavailable",
      `${problem}; if the port is forwarded to this node, give that address in announce`,
    );
  }

  async #openStream(connection: Connection, signal: AbortSignal): Promise<Stream> {
    try {
      return await connection.newStream(SESSION_PROTOCOL, { signal });
    } catch (error) {
      connection.abort(errorFrom(error));
      throw error;
    }
  }

  /**
   * Closes an incoming connection unless its peer opens the session's stream in time, as an honest peer does at once.
   * If `handshakesMax` connections are waiting for their stream already, the oldest one is closed.
   */
  #onConnection(connection: Connection): void {
    if (connection.direction !== "inbound") return;
    const [oldest] = this.#withoutStream.keys();
    if (oldest !== undefined && this.#withoutStream.size >= this.#limits.handshakesMax) {
      this.#cancelStreamTimer(oldest);
      oldest.abort(new AspenError("resource_exhausted", "too many connections without a session"));
    }
    const cancelTimer = this.#clock.setTimer(this.#limits.handshakeTimeoutMs, () => {
      this.#withoutStream.delete(connection);
      connection.abort(new AspenError("timeout", "no session was opened in time"));
    });
    this.#withoutStream.set(connection, cancelTimer);
  }

  #cancelStreamTimer(connection: Connection): void {
    this.#withoutStream.get(connection)?.();
    this.#withoutStream.delete(connection);
  }
}

/**
 * Returns libp2p's hooks for refusing connections, in which `true` means "deny". They ask `isRefused` as soon as the
 * peer has authenticated.
 */
export function connectionGater(isRefused: (peerId: PeerId) => boolean) {
  const deny = (peerId: Libp2pPeerId): boolean => isRefused(peerId.toString());
  return { denyOutboundConnection: deny, denyInboundEncryptedConnection: deny, denyOutboundEncryptedConnection: deny };
}

/**
 * Shortens libp2p's error for a failure to listen, whose message mixes advice, addresses and stack traces. Only the
 * lines that begin with an address are kept.
 */
function listenError(error: unknown): unknown {
  if (!isError(error)) return error;
  const refusals = error.message.split("\n").flatMap((line) => (line.trim().startsWith("/") ? [line.trim()] : []));
  return refusals.length === 0 ? error : new Error(refusals.join("; "));
}
