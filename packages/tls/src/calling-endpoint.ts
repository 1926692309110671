/**
 * The part of an endpoint that dials peers and calls them. `Endpoint` adds the rest of `Transport`: handlers, one-way
 * messages and peers to stay connected to. The client in a web page uses this part alone, and so does not download the rest.
 */
import type { PeerEvent, PeerGate, PeerId, RequestOptions, TransportStream } from "@aspenjs/ports";
import { AspenError, SILENT_LOGGER, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { Ticker } from "@aspenjs/runtime/internal";
import { PeerDialer } from "./dialing/peer-dialer.ts";
import { INSTANCE_BYTES } from "./frames/hello.ts";
import type { TransportLimits } from "./limits.ts";
import { ByteBudget } from "./protocols/byte-budget.ts";
import { RefusalLog } from "./protocols/refusal-log.ts";
import type { SessionBackend } from "./session-backend.ts";
import { PeerSessions } from "./sessions/peer-sessions.ts";
import { SessionTraffic } from "./sessions/session-traffic.ts";
import type { SessionEnvironment } from "./sessions/session.ts";
import { notConnected, wrongCall } from "./transport-error.ts";

export interface CallingEndpointOptions {
  readonly gate: PeerGate;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger?: Logger | undefined;
  readonly limits: TransportLimits;
  readonly refusalOf?: ((address: string) => AspenError | undefined) | undefined;
}

/** What the sessions need to know about the handlers and the desired peers of their endpoint. */
export interface EndpointRole extends Pick<SessionEnvironment, "createTraffic" | "isDesired"> {
  readonly isAuthenticating?: (peerId: PeerId) => boolean;
}

const ONLY_CALLING: EndpointRole = {
  createTraffic: (context) => new SessionTraffic(context),
  isDesired: () => false,
};

export class CallingEndpoint {
  /** Returns the reason why this endpoint can never dial the address, or `undefined` if it can try. */
  readonly refusalOf: (address: string) => AspenError | undefined;
  readonly sessions: PeerSessions;
  readonly dialer: PeerDialer;
  readonly #backend: SessionBackend;
  readonly #logger: Logger;
  readonly #listeners = new Set<(event: PeerEvent) => void>();
  #phase: "created" | "running" | "stopped" = "created";
  #stopping: Promise<void> | undefined;

  constructor(backend: SessionBackend, options: CallingEndpointOptions, role = ONLY_CALLING) {
    const { gate, clock, random, logger = SILENT_LOGGER, limits } = options;
    this.refusalOf = options.refusalOf ?? (() => undefined);
    this.#backend = backend;
    this.#logger = logger;
    this.sessions = new PeerSessions(
      {
        localPeerId: backend.localPeerId,
        hello: { instance: random.bytes(INSTANCE_BYTES) },
        limits,
        clock,
        ticker: new Ticker(clock, limits.sessionTickMs),
        logger,
        gate,
        refusals: new RefusalLog(clock, logger, limits.refusalLinesPerSecondMax, role.isAuthenticating),
        incomingBytes: new ByteBudget(() => limits.incomingBytesTotalMax),
        createTraffic: role.createTraffic,
        isDesired: role.isDesired,
      },
      (event) => this.#onPeerEvent(event),
    );
    this.dialer = new PeerDialer(backend, this.sessions, clock, limits);
  }

  get phase(): "created" | "running" | "stopped" {
    return this.#phase;
  }

  get connectedPeers(): readonly PeerId[] {
    return this.sessions.connectedPeers;
  }

  async start(): Promise<void> {
    if (this.#phase !== "created") throw wrongCall("a transport starts only once: create a new one");
    this.#phase = "running";
    try {
      await this.#backend.start((link) => this.sessions.adopt(link));
    } catch (cause) {
      if (cause instanceof AspenError && !cause.retryable) throw cause;
      throw new AspenError("unavailable", "cannot listen", { cause });
    }
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async connect(address: string, options: RequestOptions): Promise<PeerId> {
    return this.dialer.connect(address, this.expectedPeer(address), options);
  }

  disconnect(peerId: PeerId): Promise<void> {
    this.sessions.open(peerId)?.end(new AspenError("unavailable", "disconnected"));
    return Promise.resolve();
  }

  onPeerEvent(listener: (event: PeerEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    const session = this.sessions.open(peerId);
    if (session === undefined) return Promise.reject(this.#notConnectedError());
    return session.traffic.request(protocol, body, options);
  }

  openStream(peerId: PeerId, protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream> {
    const session = this.sessions.open(peerId);
    if (session === undefined) return Promise.reject(this.#notConnectedError());
    return session.traffic.openStream(protocol, header, options);
  }

  /** Returns the peer id in the address, if it has one. Throws if that is this endpoint's own id. */
  expectedPeer(address: string): PeerId | undefined {
    this.#assertRunning();
    const expected = this.#backend.peerIdOf(address);
    if (expected !== this.#backend.localPeerId) return expected;
    throw new AspenError("invalid_request", "an endpoint does not dial itself", { details: { isOwnAddress: true } });
  }

  async #stop(): Promise<void> {
    const wasRunning = this.#phase === "running";
    this.#phase = "stopped";
    this.dialer.stop();
    this.sessions.stop();
    if (wasRunning) await this.#backend.stop();
  }

  #onPeerEvent(event: PeerEvent): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener({ ...event });
      } catch (error) {
        this.#logger.log("error", "a peer event listener threw", { error });
      }
    }
  }

  #assertRunning(): void {
    if (this.#phase !== "running") throw this.#notConnectedError();
  }

  #notConnectedError(): AspenError {
    return this.#phase === "stopped" ? new AspenError("shutting_down", "shutting down") : notConnected();
  }
}
