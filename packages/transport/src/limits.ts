import { assert } from "@aspenjs/runtime/internal";

/**
 * Every limit of this package. Beyond a limit a local caller gets `resource_exhausted`, or `overloaded` from `send`. A
 * peer that exceeds a limit of the protocol loses its session. No value is silently reduced.
 */
export interface TransportLimits {
  /** One frame without its length prefix: a body of 1 MiB, and room for kind and id. */
  readonly frameBytesMax: number;
  /** The same until the peer's hello has arrived. */
  readonly handshakeFrameBytesMax: number;
  /** Larger bodies are sent in fragments of this size, so that a small frame never waits for a whole body. */
  readonly fragmentBytesMax: number;
  /** The whole body of a message, a request or a response. */
  readonly bodyBytesMax: number;
  /** A larger request is handled in the next turn of the event loop, and a larger response has a lane of its own. */
  readonly promptBodyBytesMax: number;
  /** One write to the link takes fragments of large bodies until it has this size. */
  readonly writeBytesTarget: number;
  /** This many small frames leave without waiting for the end of the turn. By default all of them wait. */
  readonly writeFramesMax?: number;
  /** Fragments of large bodies and streams may delay a small frame on the link by this time. */
  readonly linkQueueMs: number;
  /** Accepted for one peer and not yet written to its link. */
  readonly outgoingBytesMax: number;
  /** A reserve beyond `outgoingBytesMax` for answers, credit and endings. When it is full, the session ends. */
  readonly controlBytesMax: number;
  /** Requests to one peer that wait for their response. */
  readonly outgoingRequestsMax: number;
  /** Requests of one peer that are being received or handled. */
  readonly incomingRequestsMax: number;
  /** The bodies of those requests, and of messages that are being received, together. */
  readonly incomingBytesMax: number;
  /** The same of all peers together. Desired peers may use `incomingBytesMax` beyond it. */
  readonly incomingBytesTotalMax: number;
  /** Streams that one side has opened. The streams that the other side has opened have the same limit. */
  readonly streamsMax: number;
  /** What a stream's sender may send before its reader has taken it. */
  readonly streamWindowBytes: number;
  readonly streamChunkBytesMax: number;
  readonly streamHeaderBytesMax: number;
  /** Added to the size of each chunk in the window, because many tiny chunks need memory too. */
  readonly streamChunkCostBytes: number;
  readonly streamPendingWritesMax: number;
  /** After a stream's handler has returned, the peer has this long to end its direction. Then the stream is aborted. */
  readonly streamLingerMs: number;
  readonly protocolsMax: number;
  readonly protocolBytesMax: number;
  /** For one address, from its dial to an open session. */
  readonly connectTimeoutMs: number;
  /** The head start of each address of a peer over the next one. */
  readonly addressHeadStartMs: number;
  /** Addresses of one peer that are dialled at a time. */
  readonly dialsPerPeerMax: number;
  /** Dials at a time, to all peers and for probes together. */
  readonly dialsMax: number;
  /** From an open link to an open session. */
  readonly handshakeTimeoutMs: number;
  /** Links without an open session, of all peers together. */
  readonly handshakesMax: number;
  /** Links of one peer without an open session. */
  readonly handshakesPerPeerMax: number;
  /** Sessions that peers have opened, and as many that this side has. Desired peers do not count. */
  readonly connectionsMax: number;
  /** From the first byte of a frame to its last one, and between two fragments of a message. */
  readonly frameTimeoutMs: number;
  /** How often a session checks its timeouts. */
  readonly sessionTickMs: number;
  /** After this much silence of the peer a session sends a ping. */
  readonly pingAfterMs: number;
  /** After this much silence of the peer a session ends. */
  readonly silenceMaxMs: number;
  /** How often an endpoint checks that this machine still has the local addresses of its connections. */
  readonly addressPollMs: number;
  /** An address is gone after this many checks in a row without it, because an interface may be down for a moment. */
  readonly addressAbsencesMax: number;
  /** Two peers that dial each other within this time keep the older session. */
  readonly crossingDialsMs: number;
  readonly redialMinMs: number;
  readonly redialMaxMs: number;
  /** The head start of the peer with the lower id, so that two peers rarely dial each other at once. */
  readonly dialHeadStartMs: number;
  /** A session that lasts this long resets the back-off between dials. */
  readonly stableSessionMs: number;
  readonly desiredPeersMax: number;
  /** Relays at which an endpoint listens. It stays connected to them besides its desired peers. */
  readonly relaysMax: number;
  /** Links that a relay forwards at a time. Each may need memory for the windows of two streams. */
  readonly relayedLinksMax: number;
  /** Log lines per second about one kind of refusal. The others are only counted. */
  readonly refusalLinesPerSecondMax: number;
}

const KIB = 1_024;
const MIB = 1_024 * KIB;

/** The default sizes, counts and timeouts of an endpoint. Its option `limits` overrides them. */
export const limits: TransportLimits = {
  frameBytesMax: MIB + 64,
  handshakeFrameBytesMax: 4 * KIB,
  fragmentBytesMax: 64 * KIB,
  bodyBytesMax: 10 * MIB,
  promptBodyBytesMax: MIB,
  writeBytesTarget: 128 * KIB,
  linkQueueMs: 50,
  outgoingBytesMax: 16 * MIB,
  controlBytesMax: MIB,
  outgoingRequestsMax: 2_048,
  incomingRequestsMax: 2_048,
  incomingBytesMax: 64 * MIB,
  incomingBytesTotalMax: 256 * MIB,
  streamsMax: 64,
  streamWindowBytes: MIB + KIB,
  streamChunkBytesMax: MIB,
  streamHeaderBytesMax: 64 * KIB,
  streamChunkCostBytes: 64,
  streamPendingWritesMax: 64,
  streamLingerMs: 10_000,
  protocolsMax: 64,
  protocolBytesMax: 128,
  connectTimeoutMs: 5_000,
  addressHeadStartMs: 250,
  dialsPerPeerMax: 3,
  dialsMax: 256,
  handshakeTimeoutMs: 5_000,
  handshakesMax: 128,
  handshakesPerPeerMax: 4,
  connectionsMax: 500,
  frameTimeoutMs: 10_000,
  sessionTickMs: 1_000,
  pingAfterMs: 4_000,
  silenceMaxMs: 12_000,
  addressPollMs: 1_000,
  addressAbsencesMax: 2,
  crossingDialsMs: 2_000,
  redialMinMs: 200,
  redialMaxMs: 5_000,
  dialHeadStartMs: 500,
  stableSessionMs: 2_000,
  desiredPeersMax: 64,
  relaysMax: 4,
  relayedLinksMax: 128,
  refusalLinesPerSecondMax: 10,
};

/** The defaults with some values replaced. Asserts that the values still fit each other. */
export function resolveLimits(overrides: Partial<TransportLimits> = {}): TransportLimits {
  const resolved = { ...limits, ...overrides };
  for (const [name, value] of Object.entries(resolved)) {
    assert(Number.isSafeInteger(value) && value > 0, `limit ${name} is a positive integer`);
  }
  assertRelations(resolved);
  return resolved;
}

/** The reasons are comments and not messages, because every page with a client downloads this function. */
function assertRelations(chosen: TransportLimits): void {
  const frameBodyBytesMax = chosen.frameBytesMax - 64;
  const broken = [
    // A hello fits a frame.
    chosen.handshakeFrameBytesMax <= chosen.frameBytesMax,
    // A fragment fits a frame.
    chosen.fragmentBytesMax <= frameBodyBytesMax,
    // A stream header fits a frame.
    chosen.streamHeaderBytesMax <= frameBodyBytesMax,
    // A protocol name fits any frame.
    chosen.protocolBytesMax <= chosen.handshakeFrameBytesMax,
    // The largest body fits an empty queue.
    chosen.bodyBytesMax <= chosen.outgoingBytesMax,
    // The largest body fits an idle receiver.
    chosen.bodyBytesMax <= chosen.incomingBytesMax,
    // One peer's limit is not above the limit of all peers.
    chosen.incomingBytesMax <= chosen.incomingBytesTotalMax,
    // The largest chunk fits a window, or its writer would wait forever.
    chosen.streamChunkBytesMax + chosen.streamChunkCostBytes <= chosen.streamWindowBytes,
    // A ping is sent before the session ends.
    chosen.pingAfterMs < chosen.silenceMaxMs,
    // A connection without a local address ends before a silent one.
    chosen.addressPollMs * (chosen.addressAbsencesMax + 1) < chosen.silenceMaxMs,
    // A peer may answer at all addresses that are dialled at once, and dial itself as well.
    chosen.dialsPerPeerMax < chosen.handshakesPerPeerMax,
    // All desired peers can be dialled at once.
    chosen.dialsPerPeerMax * (chosen.desiredPeersMax + chosen.relaysMax) <= chosen.dialsMax,
    // The back-off does not shrink.
    chosen.redialMinMs <= chosen.redialMaxMs,
  ].indexOf(false);
  assert(broken === -1, `the limits keep relation ${broken + 1}`);
}
