/**
 * The `Transport` of a node, over any `SessionBackend`. The backend makes links; sessions, dialling and limits are
 * here, and are the same for every backend.
 */
import {
  AspenError,
  SILENT_LOGGER,
  type Clock,
  type Logger,
  type PeerAddress,
  type PeerEvent,
  type PeerGate,
  type PeerId,
  type ProtocolHandlers,
  type Random,
  type RequestOptions,
  type SendOutcome,
  type Transport,
  type TransportStream,
} from "@aspenjs/api";
import { assert, Ticker } from "@aspenjs/runtime/internal";
import { PeerDialer } from "./dialing/peer-dialer.ts";
import { PeerSupervisor } from "./dialing/peer-supervisor.ts";
import { INSTANCE_BYTES } from "./frames/hello.ts";
import { resolveLimits, type TransportLimits } from "./limits.ts";
import { ByteBudget } from "./protocols/byte-budget.ts";
import { ProtocolRegistry } from "./protocols/protocol-registry.ts";
import { RefusalLog } from "./protocols/refusal-log.ts";
import type { SessionBackend } from "./session-backend.ts";
import { PeerSessions } from "./sessions/peer-sessions.ts";
import type { SessionLoad } from "./sessions/session-traffic.ts";
import { notConnected } from "./transport-error.ts";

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
  readonly #limits: TransportLimits;
  readonly #logger: Logger;
  readonly #registry: ProtocolRegistry;
  readonly #sessions: PeerSessions;
  readonly #dialer: PeerDialer;
  readonly #supervisor: PeerSupervisor;
  readonly #relays: readonly PeerAddress[];
  readonly #listeners = new Set<(event: PeerEvent) => void>();
  #phase: "created" | "running" | "stopped" = "created";
  #stopping: Promise<void> | undefined;

  constructor(backend: SessionBackend, options: EndpointOptions) {
    const { gate, clock, random, logger = SILENT_LOGGER } = options;
    this.localPeerId = backend.localPeerId;
    this.refusalOf = options.refusalOf ?? (() => undefined);
    this.#backend = backend;
    this.#limits = resolveLimits(options.limits);
    this.#logger = logger;
    this.#registry = new ProtocolRegistry(this.#limits);
    const refusals = new RefusalLog(clock, logger, this.#limits.refusalLinesPerSecondMax, (peerId) =>
      this.#registry.isAuthenticating(peerId),
    );
    this.#sessions = new PeerSessions(
      {
        localPeerId: this.localPeerId,
        hello: { instance: random.bytes(INSTANCE_BYTES) },
        limits: this.#limits,
        clock,
        ticker: new Ticker(clock, this.#limits.sessionTickMs),
        logger,
        gate,
        registry: this.#registry,
        refusals,
        incomingBytes: new ByteBudget(() => this.#limits.incomingBytesTotalMax),
        isDesired: (peerId) => this.isDesired(peerId),
      },
      (event) => this.#onPeerEvent(event),
    );
    this.#dialer = new PeerDialer(backend, this.#sessions, clock, this.#limits);
    this.#supervisor = new PeerSupervisor({
      localPeerId: this.localPeerId,
      clock,
      random,
      logger,
      limits: this.#limits,
      isConnected: (peerId) => this.#sessions.open(peerId) !== undefined,
      connect: (address, peerId, signal) => this.#dialer.dial(address, peerId, signal),
    });
    this.#relays = options.relays ?? [];
    this.setDesiredPeers([]);
  }

  get addresses(): readonly string[] {
    return this.#backend.addresses;
  }

  get connectedPeers(): readonly PeerId[] {
    return this.#sessions.connectedPeers;
  }

  async start(): Promise<void> {
    assert(this.#phase === "created", "an endpoint is started once");
    this.#phase = "running";
    try {
      await this.#backend.start((link) => this.#sessions.adopt(link));
    } catch (cause) {
      if (cause instanceof AspenError && !cause.retryable) throw cause;
      throw new AspenError("unavailable", "cannot listen", { cause });
    }
    if (this.#phase === "running") this.#supervisor.start();
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  handle(protocol: string, handlers: ProtocolHandlers): void {
    assert(this.#phase === "created", "handlers are added before the endpoint starts");
    this.#registry.add(protocol, handlers);
  }

  async connect(address: string, options: RequestOptions): Promise<PeerId> {
    return this.#dialer.connect(address, this.#expectedPeer(address), options);
  }

  async probe(address: string, options: RequestOptions): Promise<PeerId> {
    return this.#dialer.probe(address, this.#expectedPeer(address), options);
  }

  setDesiredPeers(peers: readonly PeerAddress[]): void {
    this.#supervisor.setDesired(withRelays(peers, this.#relays));
  }

  /** Whether `setDesiredPeers` named the peer, or it is a relay of this endpoint. */
  isDesired(peerId: PeerId): boolean {
    return this.#supervisor.isDesired(peerId);
  }

  /** Returns the addresses at which a peer from `setDesiredPeers` is dialled, or none for other peers. @internal */
  addressesOf(peerId: PeerId): readonly string[] {
    return this.#supervisor.addressesOf(peerId);
  }

  disconnect(peerId: PeerId): Promise<void> {
    this.#sessions.open(peerId)?.end(new AspenError("unavailable", "disconnected"));
    return Promise.resolve();
  }

  linkTo(peerId: PeerId): "direct" | "relayed" | undefined {
    return this.#sessions.open(peerId)?.path;
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  send(peerId: PeerId, protocol: string, body: Uint8Array): SendOutcome {
    const session = this.#sessions.open(peerId);
    if (session === undefined) return "not_connected";
    return session.traffic.send(protocol, body);
  }

  sendBulk(peerId: PeerId, protocol: string, pieces: readonly Uint8Array[]): SendOutcome {
    const session = this.#sessions.open(peerId);
    if (session === undefined) return "not_connected";
    return session.traffic.sendBulk(protocol, pieces);
  }

  request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const session = this.#sessions.open(peerId);
    if (session === undefined) return Promise.reject(this.#notConnectedError());
    return session.traffic.request(protocol, body, options);
  }

  openStream(peerId: PeerId, protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    const session = this.#sessions.open(peerId);
    if (session === undefined) return Promise.reject(this.#notConnectedError());
    return session.traffic.openStream(protocol, header, options);
  }

  /** Returns the current buffered bytes and open calls of the session with a peer, or `undefined` without a session. */
  sessionLoad(peerId: PeerId): SessionLoad | undefined {
    return this.#sessions.open(peerId)?.traffic.load;
  }

  async #stop(): Promise<void> {
    const wasRunning = this.#phase === "running";
    this.#phase = "stopped";
    this.#supervisor.stop();
    this.#dialer.stop();
    this.#sessions.stop();
    if (wasRunning) await this.#backend.stop();
  }

  #onPeerEvent(event: PeerEvent): void {
    if (event.kind === "connected") this.#supervisor.onConnected(event.peerId);
    else this.#supervisor.onDisconnected(event.peerId);
    for (const listener of [...this.#listeners]) {
      try {
        listener(event);
      } catch (error) {
        this.#logger.log("error", "a peer event listener threw", { error });
      }
    }
  }

  /** Returns the peer id in the address, if it has one. Throws if that is this endpoint's own id. */
  #expectedPeer(address: string): PeerId | undefined {
    this.#assertRunning();
    const expected = this.#backend.peerIdOf(address);
    if (expected !== this.localPeerId) return expected;
    throw new AspenError("invalid_request", "an endpoint does not dial itself", { details: { isOwnAddress: true } });
  }

  #assertRunning(): void {
    if (this.#phase !== "running") throw this.#notConnectedError();
  }

  #notConnectedError(): AspenError {
    return this.#phase === "stopped" ? new AspenError("shutting_down", "shutting down") : notConnected();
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
