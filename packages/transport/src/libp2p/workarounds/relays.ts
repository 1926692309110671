/**
 * `@libp2p/circuit-relay-v2` dials a relay only once, when the node starts. If the relay is down at that moment, the
 * node does not start or stays unreachable. It also needs a connection of its own to the relay, in addition to the
 * session. This is a transport of our own: two endpoints meet in a stream that a relay forwards between its sessions
 * (section 2 of SPEC.md), which then carries Noise and Yamux like any other connection.
 */
import type { TransportStream } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import {
  TypedEventEmitter,
  transportSymbol,
  type ComponentLogger,
  type Connection,
  type DialTransportOptions,
  type Listener,
  type ListenerEvents,
  type Logger,
  type MessageStreamDirection,
  type Transport,
  type Upgrader,
} from "@libp2p/interface";
import { AbstractMultiaddrConnection, type SendResult } from "@libp2p/utils";
import { multiaddr, type Multiaddr } from "@multiformats/multiaddr";
import { assert } from "@aspenjs/runtime/internal";
import { errorFrom, type Endpoint } from "@aspenjs/tls/internal";
import { RELAYED_PROTOCOL, RELAY_PROTOCOL, relayHeader } from "../../relay.ts";
import { relayedAddressOf } from "../addresses.ts";

/** Remote address of an incoming relayed connection. The handshake tells which peer it is. */
const UNKNOWN_ADDRESS = multiaddr("/p2p-circuit");
const CHUNK_BYTES_MAX = 64 * 1_024;
/** When this many writes to the relay's stream are pending, the connection tells the multiplexer to wait. */
const PENDING_WRITES_MAX = 8;

interface RelayComponents {
  readonly logger: ComponentLogger;
  readonly upgrader: Upgrader;
}

export class RelayTransport implements Transport {
  readonly [transportSymbol] = true;
  readonly [Symbol.toStringTag] = "@aspenjs/relay";
  readonly #connectTimeoutMs: number;
  readonly #closing = new AbortController();
  #components: RelayComponents | undefined;
  #endpoint: Endpoint | undefined;

  constructor(connectTimeoutMs: number) {
    this.#connectTimeoutMs = connectTimeoutMs;
  }

  /** The factory that libp2p calls with its components. */
  readonly create = (components: RelayComponents): Transport => {
    this.#components = components;
    return this;
  };

  /**
   * Sets the endpoint through whose sessions relays are reached. The constructor cannot take it, because the endpoint
   * is built on the libp2p node, which is built with this transport.
   */
  attach(endpoint: Endpoint, isListening: boolean): void {
    this.#endpoint = endpoint;
    if (isListening) endpoint.handle(RELAYED_PROTOCOL, { onStream: (stream) => this.#accept(stream) });
  }

  /** Tries twice, because a new session with the relay may be replaced by another one during the first try (TG5). */
  async dial(address: Multiaddr, options: DialTransportOptions): Promise<Connection> {
    try {
      return await this.#dialOnce(address, options);
    } catch (error) {
      if (options.signal.aborted) throw error;
      return this.#dialOnce(address, options);
    }
  }

  createListener(): Listener {
    return new RelayListener(() => this.#closing.abort());
  }

  listenFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => isRelayed(address, "without target"));
  }

  dialFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => isRelayed(address, "with target"));
  }

  async #dialOnce(address: Multiaddr, { signal, upgrader, ...options }: DialTransportOptions): Promise<Connection> {
    const connection = this.#connectionOver(await this.#openStream(address, signal), address, "outbound");
    try {
      return await upgrader.upgradeOutbound(connection, { ...options, signal });
    } catch (error) {
      connection.abort(errorFrom(error));
      throw error;
    }
  }

  /**
   * Opens a stream through the relay to the target peer. Every error becomes `unavailable`, because it concerns only
   * this path, and the peer may be reachable by another.
   */
  async #openStream(address: Multiaddr, signal: AbortSignal): Promise<TransportStream> {
    const { relay, target } = relayedAddressOf(address) ?? {};
    assert(
      this.#endpoint !== undefined && relay !== undefined && target !== undefined,
      "libp2p dials only addresses that pass dialFilter",
    );
    const callOptions = { deadlineMs: this.#connectTimeoutMs, signal };
    try {
      const relayId = await this.#endpoint.connect(relay.address, callOptions);
      return await this.#endpoint.openStream(relayId, RELAY_PROTOCOL, relayHeader(target), callOptions);
    } catch (cause) {
      throw new AspenError("unavailable", "the peer cannot be reached through this relay", { cause });
    }
  }

  async #accept(stream: TransportStream): Promise<void> {
    assert(this.#components !== undefined, "streams arrive after libp2p has started");
    const connection = this.#connectionOver(stream, UNKNOWN_ADDRESS, "inbound");
    try {
      await this.#components.upgrader.upgradeInbound(connection, { signal: this.#closing.signal });
    } catch (error) {
      connection.abort(errorFrom(error));
    }
    await connection.ended;
  }

  #connectionOver(
    stream: TransportStream,
    remoteAddr: Multiaddr,
    direction: MessageStreamDirection,
  ): RelayedConnection {
    assert(this.#components !== undefined, "connections are made after libp2p has started");
    const log = this.#components.logger.forComponent("aspen:relay");
    return new RelayedConnection({ stream, remoteAddr, direction, log });
  }
}

/** A listener that opens no port, because a peer can be reached through its relay as long as it is connected to it. */
class RelayListener extends TypedEventEmitter<ListenerEvents> implements Listener {
  readonly #onClose: () => void;
  #address: Multiaddr | undefined;

  constructor(onClose: () => void) {
    super();
    this.#onClose = onClose;
  }

  listen(address: Multiaddr): Promise<void> {
    this.#address = address;
    this.safeDispatchEvent("listening");
    return Promise.resolve();
  }

  getAddrs(): Multiaddr[] {
    return this.#address === undefined ? [] : [this.#address];
  }

  updateAnnounceAddrs(): void {
    // There is nothing to update, because a relay's address has no parts that are known only at run time.
  }

  close(): Promise<void> {
    this.#address = undefined;
    this.#onClose();
    this.safeDispatchEvent("close");
    return Promise.resolve();
  }
}

interface RelayedConnectionInit {
  readonly stream: TransportStream;
  readonly remoteAddr: Multiaddr;
  readonly direction: MessageStreamDirection;
  readonly log: Logger;
}

/** Presents a stream through a relay to libp2p as a raw connection, on which libp2p then runs Noise and Yamux. */
class RelayedConnection extends AbstractMultiaddrConnection {
  /** Resolves when the stream has no more data. */
  readonly ended: Promise<void>;
  readonly #stream: TransportStream;
  #pendingWrites = 0;

  constructor({ stream, ...init }: RelayedConnectionInit) {
    super({ ...init, maxMessageSize: CHUNK_BYTES_MAX });
    this.#stream = stream;
    this.ended = this.#read();
  }

  sendData(data: { readonly byteLength: number; subarray(): Uint8Array }): SendResult {
    this.#pendingWrites += 1;
    void this.#write(data.subarray());
    return { sentBytes: data.byteLength, canSendMore: this.#pendingWrites < PENDING_WRITES_MAX };
  }

  sendReset(): void {
    this.#stream.abort(new AspenError("unavailable", "the relayed connection was reset"));
  }

  sendClose(): Promise<void> {
    return this.#stream.end();
  }

  sendPause(): void {
    // Nothing to do: the muxer's windows limit what the peer can still send.
  }

  sendResume(): void {
    // There is nothing to resume, because `sendPause` pauses nothing.
  }

  async #read(): Promise<void> {
    try {
      for await (const chunk of this.#stream) this.onData(chunk);
      await this.#stream.end();
      this.onTransportClosed();
    } catch {
      if (this.status === "open" || this.status === "closing") this.onRemoteReset();
    }
  }

  async #write(bytes: Uint8Array): Promise<void> {
    try {
      await this.#stream.write(bytes);
      this.#pendingWrites -= 1;
      if (this.writableNeedsDrain) this.safeDispatchEvent("drain");
    } catch (error) {
      this.abort(errorFrom(error));
    }
  }
}

function isRelayed(address: Multiaddr, form: "with target" | "without target"): boolean {
  const relayed = relayedAddressOf(address);
  return relayed !== undefined && (relayed.target !== undefined) === (form === "with target");
}
