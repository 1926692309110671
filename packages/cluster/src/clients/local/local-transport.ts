import type { ConnectClientOptions } from "@aspenjs/client";
import type {
  PeerEvent,
  PeerGate,
  PeerId,
  ProtocolHandlers,
  RequestOptions,
  Transport,
  TransportStream,
} from "@aspenjs/ports";
import type { Clock, Random } from "@aspenjs/runtime";
import { createMemoryNetwork } from "@aspenjs/transport/memory";

type ClientTransport = ConnectClientOptions["transport"];

export interface LocalTransportOptions {
  /** The node's network transport. The node connects it and stops it; this client only borrows it. */
  readonly transport: Transport;
  /** The peer id under which the node sees this client. */
  readonly callerId: PeerId;
  /** Called when the connection to the node has ended. */
  readonly forget: (callerId: PeerId) => void;
  /** The handlers with which the node serves its clients, by protocol. */
  readonly handlers: ReadonlyMap<string, ProtocolHandlers>;
  /** The addresses at which other nodes and clients reach this node. */
  readonly ownAddresses: () => readonly string[];
  readonly gate: PeerGate;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * The transport of a client in the node's own process. The node is reached in memory, and other nodes over the
 * connections that it has with them.
 */
export class LocalTransport implements ClientTransport {
  /** The in-memory address of the node, which only this client can use. */
  readonly nodeAddress: string;
  readonly #options: LocalTransportOptions;
  readonly #server: Transport;
  readonly #client: Transport;
  readonly #started: Promise<unknown>;

  constructor(options: LocalTransportOptions) {
    this.#options = options;
    const { transport, handlers, gate, callerId, forget } = options;
    const network = createMemoryNetwork({ clock: options.clock, random: options.random });
    this.nodeAddress = network.addressOf(transport.localPeerId);
    this.#server = network.createTransport(transport.localPeerId, { gate });
    for (const [protocol, served] of handlers) this.#server.handle(protocol, served);
    this.#server.onPeerEvent(({ kind }) => {
      if (kind === "disconnected") forget(callerId);
    });
    this.#client = network.createTransport(callerId, { gate: OPEN_GATE });
    this.#started = Promise.all([this.#server.start(), this.#client.start()]);
  }

  get connectedPeers(): readonly PeerId[] {
    return [...this.#client.connectedPeers, ...this.#options.transport.connectedPeers];
  }

  async connect(address: string, options: RequestOptions): Promise<PeerId> {
    const isOwn = address === this.nodeAddress || this.#options.ownAddresses().includes(address);
    if (!isOwn) return this.#options.transport.connect(address, options);
    await this.#started;
    return this.#client.connect(this.nodeAddress, options);
  }

  /**
   * Disconnects only from this client's own node. The connections to other nodes belong to the node, which decides when
   * they end.
   */
  async disconnect(peerId: PeerId): Promise<void> {
    if (peerId === this.#server.localPeerId) await this.#client.disconnect(peerId);
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    const subscriptions = [this.#client, this.#options.transport].map((transport) => transport.onPeerEvent(listener));
    return () => {
      for (const unsubscribe of subscriptions) unsubscribe();
    };
  }

  request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    return this.#to(peerId).request(peerId, protocol, body, options);
  }

  openStream(peerId: PeerId, protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    return this.#to(peerId).openStream(peerId, protocol, header, options);
  }

  async stop(): Promise<void> {
    await Promise.all([this.#client.stop(), this.#server.stop()]);
  }

  #to(peerId: PeerId): Pick<Transport, "request" | "openStream"> {
    return peerId === this.#server.localPeerId ? this.#client : this.#options.transport;
  }
}

const OPEN_GATE: PeerGate = { mayConnect: () => true, mayUse: () => true };
