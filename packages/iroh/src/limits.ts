const KIB = 1_024;

export const limits = {
  /**
   * The most bytes in one read or write of the native binding. It takes bytes as an array of numbers, whose conversion
   * blocks the event loop.
   */
  pieceBytesMax: 32 * KIB,
  linkQueueBytesMax: 128 * KIB,
  /** The QUIC receive window. It limits how many bytes can be queued ahead of a small frame. */
  windowBytes: 512 * KIB,
  closeTimeoutMs: 1_000,
  handshakeTimeoutMs: 5_000,
  /**
   * A dial needs its own timeout, because a relay does not report that a peer is absent. It is shorter than the
   * transport's timeout.
   */
  dialTimeoutMs: 4_500,
  handshakesMax: 128,
  relaysMax: 16,
  /**
   * How often the relay is checked, which also keeps the UDP port open in routers. They forget an unused one after 30
   * s.
   */
  relayCheckMs: 10_000,
  relayAnswerMs: 3_000,
  pollMs: 20,
  /** The pause before restarting the child process that runs iroh for a worker thread. */
  restartMs: 1_000,
  stopTimeoutMs: 5_000,
  /**
   * How long iroh's child process lives on after its parent is gone. That is enough to tell the peers. If it stayed
   * longer, a restarted node would mistake it for a clone with the same key.
   */
  orphanMs: 50,
  /** How many received bytes the child process may buffer for one link while the worker thread is not reading. */
  unreadBytesMax: 32 * KIB * KIB,
  /** The default limit of connections to the relay server. The limits from here on are all those of the relay. */
  connectionsMax: 1_000,
  bytesPerSecondMax: 8 * KIB * KIB,
  frameBytesMax: 64 * KIB + 1,
  /** Each frame counts as at least this many bytes towards its sender's rate limit. */
  frameCostBytes: 256,
  relayQueueBytesMax: KIB * KIB,
  /**
   * The relay closes a connection that is silent for this long. An iroh endpoint sends a ping after 15 s without
   * traffic.
   */
  silenceMsMax: 60_000,
  pongTimeoutMs: 1_000,
  tokenCharactersMin: 16,
} as const;
