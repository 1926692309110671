import type { PeerId } from "../membership/node-record.ts";

/** A peer, and the multiaddrs at which it can be dialled. */
export interface PeerAddress {
  readonly peerId: PeerId;
  readonly addresses: readonly string[];
}

/** Reports that a session with a peer has begun or ended. */
export type PeerEvent =
  | { readonly kind: "connected"; readonly peerId: PeerId }
  | { readonly kind: "disconnected"; readonly peerId: PeerId };

/** What became of a message. `queued` does not promise that it arrives; the others mean that it was dropped. */
export type SendOutcome = "queued" | "not_connected" | "overloaded";

/** How long a request to a peer may take, and how to cancel it. */
export interface RequestOptions {
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
  /** Sends the request at once, instead of together with the other frames of this turn of the event loop. @internal */
  readonly isUrgent?: boolean;
}

/** A request as its handler gets it. The transport has authenticated `peerId`. */
export interface IncomingRequest {
  readonly peerId: PeerId;
  readonly body: Uint8Array;
  /** Aborted when the caller cancels the request or disconnects, or the deadline passes. */
  readonly signal: AbortSignal;
  /** The time at which this request expires, as `nowMs` of the transport's clock counts it. @internal */
  readonly expiresAtMs?: number;
}

/** An ordered, flow-controlled stream of chunks in both directions. The chunks that arrive belong to the reader. */
export interface TransportStream extends AsyncIterable<Uint8Array> {
  readonly peerId: PeerId;
  /** The bytes that the side that opened the stream passed to `openStream`. */
  readonly header: Uint8Array;
  /** Resolves when the peer has room for the chunk, which bounds the memory on both sides. The caller may then reuse its bytes. */
  write(chunk: Uint8Array): Promise<void>;
  /** Ends the writing direction. */
  end(): Promise<void>;
  /** Ends both directions at once; the peer's iteration and writes reject with this error's code. */
  abort(error: Error): void;
}

/** Handlers of one protocol. Input of a kind without a handler is refused with `unsupported`. */
export interface ProtocolHandlers {
  /**
   * Messages have no answer, and arrive at most once, in order within one connection (`sendBulk` has an exception). The
   * body belongs to the handler. Must not throw.
   */
  readonly onMessage?: (peerId: PeerId, body: Uint8Array) => void;
  /**
   * Answers a request. An `AspenError` that it throws is sent back with its code and details. Any other error is logged
   * on this node and sent as `internal`.
   */
  readonly onRequest?: (request: IncomingRequest) => Promise<Uint8Array>;
  readonly onStream?: (stream: TransportStream) => Promise<void>;
}

/** Authorizes peers. Checked at every frame, so that a membership change takes effect at once. */
export interface PeerGate {
  mayConnect(peerId: PeerId): boolean;
  mayUse(peerId: PeerId, protocol: string): boolean;
  /**
   * The bytes of requests and messages that the endpoint buffers for this peer, if less than the transport's own limit.
   * Unauthenticated peers get little.
   */
  heldBytesMax?(peerId: PeerId): number | undefined;
}

/**
 * The network endpoint of a node. The transport authenticates every `PeerId`. All calls reject with `AspenError`:
 * `timeout`, `unavailable` (not connected, connection lost), `resource_exhausted` (a queue is full), `forbidden`,
 * `unsupported`, or the error that the peer sent.
 */
export interface Transport {
  readonly localPeerId: PeerId;
  /** The addresses that this endpoint listens on, in the form that `connect` takes. Known after `start`. */
  readonly addresses: readonly string[];
  start(): Promise<void>;
  /** Rejects pending calls with `shutting_down` and closes all connections. */
  stop(): Promise<void>;
  /** Registers the handlers of a protocol. It must be called before `start`, once for each protocol. */
  handle(protocol: string, handlers: ProtocolHandlers): void;
  /** Dials an address and returns the peer that answers. Reuses an open connection to it. */
  connect(address: string, options: RequestOptions): Promise<PeerId>;
  /**
   * Dials an address, returns the peer that answers, and disconnects. Does not use or close an open connection to that
   * peer.
   */
  probe(address: string, options: RequestOptions): Promise<PeerId>;
  /** Connects to these peers, and again with back-off when a connection is lost. Does not affect other connections. */
  setDesiredPeers(peers: readonly PeerAddress[]): void;
  disconnect(peerId: PeerId): Promise<void>;
  readonly connectedPeers: readonly PeerId[];
  /** Whether the session with a peer passes through a relay at this moment. `undefined` without a session. */
  linkTo?(peerId: PeerId): "direct" | "relayed" | undefined;
  onPeerEvent(listener: (event: PeerEvent) => void): () => void;
  /** Queues a message without waiting. If the queue is full, the message is dropped and the outcome says so. */
  send(peerId: PeerId, protocol: string, body: Uint8Array): SendOutcome;
  /**
   * Sends bulk data: one message, in pieces. Bulk messages keep their order among themselves, and the other messages of
   * the protocol overtake them. A transport need not copy the pieces of Aspen's own protocols, whose names begin with
   * `/aspen/`, because their bytes never change.
   */
  sendBulk?(peerId: PeerId, protocol: string, pieces: readonly Uint8Array[]): SendOutcome;
  request(peerId: PeerId, protocol: string, body: Uint8Array, options: RequestOptions): Promise<Uint8Array>;
  openStream(peerId: PeerId, protocol: string, header: Uint8Array, options: RequestOptions): Promise<TransportStream>;
}
