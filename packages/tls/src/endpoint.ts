/**
 * The `Transport` of a node, over any `SessionBackend`. The backend makes links; sessions, dialling and limits are
 * the same for every backend. `CallingEndpoint` has the part that a client needs too.
 * This class is the public edge, so it checks the arguments of each call, and the parts behind it do not.
 */
import type {
  PeerAddress,
  PeerEvent,
  PeerGate,
  PeerId,
  ProtocolHandlers,
  RequestOptions,
  SendOutcome,
  Transport,
  TransportStream,
} from "@aspenjs/ports";
import { SILENT_LOGGER, type AspenError, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { A_FUNCTION, assert } from "@aspenjs/runtime/internal";
import {
  checkAddress,
  checkBytes,
  checkHandlers,
  checkPeerAddresses,
  checkPieces,
  checkRequestOptions,
  checkString,
  createProtocolCheck,
} from "./arguments/call-checks.ts";
import { failingClosed } from "./arguments/closed-gate.ts";
import { checkBackend, checkEndpointOptions } from "./arguments/option-checks.ts";
import { CallingEndpoint } from "./calling-endpoint.ts";
import { PeerProbes } from "./dialing/peer-probes.ts";
import { PeerSupervisor } from "./dialing/peer-supervisor.ts";
import { resolveLimits, type TransportLimits } from "./limits.ts";
import { ProtocolRegistry } from "./protocols/protocol-registry.ts";
import type { SessionBackend } from "./session-backend.ts";
import { ServingTraffic, type SessionLoad } from "./sessions/serving-traffic.ts";
import { wrongCall } from "./transport-error.ts";

/** Who may connect to an endpoint, and the clock and limits that it runs with. */
export interface EndpointOptions {
  readonly gate: PeerGate;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger?: Logger | undefined;
  readonly limits?: Partial<TransportLimits> | undefined;
  /**
   * Relays through which other peers reach this endpoint. It stays connected to them, in addition to the peers that
   * `setDesiredPeers` names.
   */
  readonly relays?: readonly PeerAddress[] | undefined;
  /** Returns the error for an address of a kind that the backend cannot dial, or else `undefined`. @internal */
  readonly refusalOf?: (address: string) => AspenError | undefined;
}

/** Implements `Transport` over any {@link SessionBackend}, which only has to make links between peers. */
export class Endpoint implements Transport {
  readonly localPeerId: PeerId;
  /** Returns the reason why this endpoint can never dial the address, or `undefined` if it can try. @internal */
  readonly refusalOf: (address: string) => AspenError | undefined;
  readonly #backend: SessionBackend;
  readonly #calling: CallingEndpoint;
  readonly #registry: ProtocolRegistry;
  readonly #probes: PeerProbes;
  readonly #supervisor: PeerSupervisor;
  readonly #relays: readonly PeerAddress[];
  readonly #checkProtocol: (protocol: string) => void;

  constructor(backend: SessionBackend, options: EndpointOptions) {
    checkBackend(backend, "backend");
    checkEndpointOptions(options, "options");
    const { clock, random, logger = SILENT_LOGGER, refusalOf } = options;
    const gate = failingClosed(options.gate, logger);
    const limits = resolveLimits(options.limits);
    this.#checkProtocol = createProtocolCheck(limits);
    this.localPeerId = backend.localPeerId;
    this.#backend = backend;
    this.#registry = new ProtocolRegistry(limits);
    this.#calling = new CallingEndpoint(
      backend,
      { gate, clock, random, logger, limits, refusalOf },
      {
        createTraffic: (context) => new ServingTraffic(context, this.#registry),
        isDesired: (peerId) => this.isDesired(peerId),
        isAuthenticating: (peerId) => this.#registry.isAuthenticating(peerId),
      },
    );
    this.refusalOf = this.#calling.refusalOf;
    this.#probes = new PeerProbes(backend, this.#calling.dialer, clock, limits);
    this.#supervisor = new PeerSupervisor({
      localPeerId: this.localPeerId,
      clock,
      random,
      logger,
      limits,
      isConnected: (peerId) => this.#calling.sessions.open(peerId) !== undefined,
      connect: (address, peerId, signal) => this.#calling.dialer.dial(address, peerId, signal),
    });
    // The supervisor is the first listener, so its state is up to date when the others are called.
    this.#calling.onPeerEvent(({ kind, peerId }) => {
      if (kind === "connected") this.#supervisor.onConnected(peerId);
      else this.#supervisor.onDisconnected(peerId);
    });
    this.#relays = (options.relays ?? []).map(({ peerId, addresses }) => ({ peerId, addresses: [...addresses] }));
    this.setDesiredPeers([]);
  }

  get addresses(): readonly string[] {
    return [...this.#backend.addresses];
  }

  get connectedPeers(): readonly PeerId[] {
    return this.#calling.connectedPeers;
  }

  async start(): Promise<void> {
    await this.#calling.start();
    if (this.#calling.phase === "running") this.#supervisor.start();
  }

  stop(): Promise<void> {
    this.#supervisor.stop();
    this.#probes.stop();
    return this.#calling.stop();
  }

  handle(protocol: string, handlers: ProtocolHandlers): void {
    this.#checkProtocol(protocol);
    checkHandlers(handlers, "handlers");
    if (this.#calling.phase !== "created") throw wrongCall("the transport has started: call handle before start");
    this.#registry.add(protocol, handlers);
  }

  async connect(address: string, options: RequestOptions): Promise<PeerId> {
    checkAddress(address, "address");
    checkRequestOptions(options);
    return this.#calling.connect(address, options);
  }

  async probe(address: string, options: RequestOptions): Promise<PeerId> {
    checkAddress(address, "address");
    checkRequestOptions(options);
    return this.#probes.probe(address, this.#calling.expectedPeer(address), options);
  }

  setDesiredPeers(peers: readonly PeerAddress[]): void {
    checkPeerAddresses(peers, "peers");
    this.#supervisor.setDesired(withRelays(peers, this.#relays));
  }

  /** Whether `setDesiredPeers` named the peer, or it is a relay of this endpoint. */
  isDesired(peerId: PeerId): boolean {
    checkString(peerId, "peerId");
    return this.#supervisor.isDesired(peerId);
  }

  /** Returns the addresses at which a peer from `setDesiredPeers` is dialled, or none for other peers. @internal */
  addressesOf(peerId: PeerId): readonly string[] {
    return this.#supervisor.addressesOf(peerId);
  }

  async disconnect(peerId: PeerId): Promise<void> {
    checkString(peerId, "peerId");
    return this.#calling.disconnect(peerId);
  }

  linkTo(peerId: PeerId): "direct" | "relayed" | undefined {
    checkString(peerId, "peerId");
    return this.#calling.sessions.open(peerId)?.path;
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    A_FUNCTION(listener, "listener");
    return this.#calling.onPeerEvent(listener);
  }

  send(peerId: PeerId, protocol: string, body: Uint8Array): SendOutcome {
    this.#checkProtocol(protocol);
    checkBytes(body, "body");
    return this.#trafficWith(peerId)?.send(protocol, body) ?? "not_connected";
  }

  sendBulk(peerId: PeerId, protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
    this.#checkProtocol(protocol);
    checkPieces(pieces);
    return this.#trafficWith(peerId)?.sendBulk(protocol, pieces) ?? "not_connected";
  }

  // This method is not `async`, because that would add two turns of the microtask queue to every request.
  request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    try {
      this.#checkCall(peerId, protocol, options);
      checkBytes(body, "body");
    } catch (error) {
      return Promise.reject(error);
    }
    return this.#calling.request(peerId, protocol, body, options);
  }

  openStream(peerId: PeerId, protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    try {
      this.#checkCall(peerId, protocol, options);
      checkBytes(header, "header");
    } catch (error) {
      return Promise.reject(error);
    }
    return this.#calling.openStream(peerId, protocol, header, options);
  }

  /** Returns the current buffered bytes and open calls of the session with a peer, or `undefined` without a session. */
  sessionLoad(peerId: PeerId): SessionLoad | undefined {
    return this.#trafficWith(peerId)?.load;
  }

  #checkCall(peerId: PeerId, protocol: string, options: RequestOptions): void {
    checkString(peerId, "peerId");
    this.#checkProtocol(protocol);
    checkRequestOptions(options);
  }

  #trafficWith(peerId: PeerId): ServingTraffic | undefined {
    checkString(peerId, "peerId");
    const traffic = this.#calling.sessions.open(peerId)?.traffic;
    assert(traffic === undefined || traffic instanceof ServingTraffic, "every session of an endpoint serves");
    return traffic;
  }
}

/**
 * Adds the relays to the peers to stay connected to. If a peer is in both lists, its addresses as a relay are dialled
 * first.
 */
function withRelays(peers: readonly PeerAddress[], relays: readonly PeerAddress[]): readonly PeerAddress[] {
  const wanted = new Map(relays.map(({ peerId, addresses }) => [peerId, addresses]));
  for (const { peerId, addresses } of peers) {
    wanted.set(peerId, [...new Set([...(wanted.get(peerId) ?? []), ...addresses])]);
  }
  return [...wanted].map(([peerId, addresses]) => ({ peerId, addresses }));
}
