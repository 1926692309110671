import { invalidArgument } from "@aspenjs/runtime/internal";
import { wrongCall } from "./transport-error.ts";

/**
 * Every limit of this package. Beyond a limit a local caller gets `resource_exhausted`, or `overloaded` from `send`. A
 * peer that exceeds a limit of the protocol loses its session. No value is silently reduced.
 */
export interface TransportLimits {
  /** The largest frame, without its length prefix: a body of 1 MiB, and room for kind and id. */
  readonly frameBytesMax: number;
  /** The largest frame before the peer's hello has arrived. */
  readonly handshakeFrameBytesMax: number;
  /** Larger bodies are sent in fragments of this size, so that a small frame never waits for a whole body. */
  readonly fragmentBytesMax: number;
  /** The largest body of a message, a request or a response. */
  readonly bodyBytesMax: number;
  /**
   * A request above this size is handled in the next turn of the event loop. A response above it is interleaved with
   * other responses, instead of being sent in order with them.
   */
  readonly promptBodyBytesMax: number;
  /** Fragments of large bodies are added to one write to the link until the write has this size. */
  readonly writeBytesTarget: number;
  /**
   * Once this many small frames are queued, they are written without waiting for the end of the event loop's turn. By
   * default there is no such limit.
   */
  readonly writeFramesMax?: number;
  /** How long fragments of large bodies and streams may delay a small frame on the link. */
  readonly linkQueueMs: number;
  /** The most bytes that may be queued for one peer, and not yet written to its link. */
  readonly outgoingBytesMax: number;
  /**
   * A reserve beyond `outgoingBytesMax` for control frames, such as errors, credit and aborts. When it is full, the
   * session ends.
   */
  readonly controlBytesMax: number;
  /** The most requests to one peer that may wait for their response. */
  readonly outgoingRequestsMax: number;
  /** The most requests from one peer that may be being received or handled at a time. */
  readonly incomingRequestsMax: number;
  /** The most memory for one peer's bodies: its requests in progress, and its messages that are still arriving. */
  readonly incomingBytesMax: number;
  /**
   * The most memory for the received bodies of all peers together. Peers named by `setDesiredPeers` may use
   * `incomingBytesMax` beyond it.
   */
  readonly incomingBytesTotalMax: number;
  /** The most open streams that one side of a session may have opened. Each side has this limit separately. */
  readonly streamsMax: number;
  /** The flow-control window of a stream: how many bytes its sender may send that the reader has not taken yet. */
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
  /** How long the dial of one address may take, until the session is open. */
  readonly connectTimeoutMs: number;
  /** The head start of each address of a peer over the next one. */
  readonly addressHeadStartMs: number;
  /** The most addresses of one peer that are dialled at a time. */
  readonly dialsPerPeerMax: number;
  /** The most dials at a time, to all peers together and including probes. */
  readonly dialsMax: number;
  /** How long a handshake may take, from an open link to an open session. */
  readonly handshakeTimeoutMs: number;
  /** The most links, of all peers together, that are still in their handshake. */
  readonly handshakesMax: number;
  /** The most links of one peer that are still in their handshake. */
  readonly handshakesPerPeerMax: number;
  /**
   * The most incoming sessions, and separately the most outgoing ones. Peers named by `setDesiredPeers` do not count.
   */
  readonly connectionsMax: number;
  /** The longest time from the first byte of a frame to its last one, and between two fragments of a message. */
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
  /** If two peers dial each other within this time, the session that opened first is kept. */
  readonly crossingDialsMs: number;
  readonly redialMinMs: number;
  readonly redialMaxMs: number;
  /** The head start of the peer with the lower id, so that two peers rarely dial each other at once. */
  readonly dialHeadStartMs: number;
  /** A session that lasts this long resets the back-off between dials. */
  readonly stableSessionMs: number;
  readonly desiredPeersMax: number;
  /** The most relays through which an endpoint can be reached. It stays connected to each of them. */
  readonly relaysMax: number;
  /** The most links that a relay forwards at a time. Each may need memory for the windows of two streams. */
  readonly relayedLinksMax: number;
  /** The most log lines per second about one kind of refusal. Further refusals are only counted. */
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

/**
 * The defaults with some values replaced.
 * @throws AspenError `invalid_request` unless all values are positive integers that fit each other
 */
export function resolveLimits(overrides: Partial<TransportLimits> = {}): TransportLimits {
  const resolved = { ...limits, ...overrides };
  for (const [name, value] of Object.entries(resolved)) {
    // `writeFramesMax` is the one limit without a default.
    const isKnown = Object.hasOwn(limits, name) || name === "writeFramesMax";
    if (!isKnown) throw wrongCall(`limits.${name} is not a limit of a transport`);
    if (!Number.isSafeInteger(value) || value <= 0) {
      throw invalidArgument(`limits.${name}`, "a positive integer", value);
    }
  }
  for (const [name, lowest, other] of lowestValuesOf(resolved)) {
    if (resolved[name] < lowest) throw wrongCall(`limits.${name} must be at least ${lowest}, to fit ${other}`);
  }
  return resolved;
}

type LimitName = Exclude<keyof TransportLimits, "writeFramesMax">;

/** Lists the limits that depend on others, each with its lowest value and the limit from which that follows. */
function lowestValuesOf(chosen: TransportLimits): readonly (readonly [LimitName, number, LimitName])[] {
  const above = (name: LimitName, other: LimitName, margin = 0) => [name, chosen[other] + margin, other] as const;
  return [
    // A hello, a fragment and a stream header each fit a frame, the last two after the frame's own fields.
    above("frameBytesMax", "handshakeFrameBytesMax"),
    above("frameBytesMax", "fragmentBytesMax", 64),
    above("frameBytesMax", "streamHeaderBytesMax", 64),
    // A protocol name fits any frame.
    above("handshakeFrameBytesMax", "protocolBytesMax"),
    // The largest body fits an empty queue, and an idle receiver.
    above("outgoingBytesMax", "bodyBytesMax"),
    above("incomingBytesMax", "bodyBytesMax"),
    // One peer's limit is not above the limit of all peers.
    above("incomingBytesTotalMax", "incomingBytesMax"),
    // The largest chunk fits a window, or its writer would wait forever.
    above("streamWindowBytes", "streamChunkBytesMax", chosen.streamChunkCostBytes),
    // A ping is sent before the session ends.
    above("silenceMaxMs", "pingAfterMs", 1),
    // A connection without a local address ends before a silent one.
    ["silenceMaxMs", chosen.addressPollMs * (chosen.addressAbsencesMax + 1) + 1, "addressPollMs"],
    // One peer may have a handshake at each address that is dialled at once, plus one from its own dial to this side.
    above("handshakesPerPeerMax", "dialsPerPeerMax", 1),
    // All desired peers can be dialled at once.
    ["dialsMax", chosen.dialsPerPeerMax * (chosen.desiredPeersMax + chosen.relaysMax), "desiredPeersMax"],
    // The back-off does not shrink.
    above("redialMaxMs", "redialMinMs"),
  ];
}
