const KIB = 1_024;

export const limits = {
  /** The binding takes bytes as an array of numbers, whose conversion blocks the event loop. */
  pieceBytesMax: 32 * KIB,
  linkQueueBytesMax: 128 * KIB,
  /** Limits what is in the link ahead of a small frame. */
  windowBytes: 512 * KIB,
  closeTimeoutMs: 1_000,
  handshakeTimeoutMs: 5_000,
  /** A relay does not say that a peer is absent. Less than the timeout of the transport. */
  dialTimeoutMs: 4_500,
  handshakesMax: 128,
  relaysMax: 16,
  /** Routers forget an unused UDP port after 30 s. */
  relayCheckMs: 10_000,
  relayAnswerMs: 3_000,
  pollMs: 20,
  /** For the process that runs iroh for a worker thread. */
  restartMs: 1_000,
  stopTimeoutMs: 5_000,
  /** Enough to tell peers. A successor would take a process that stays for a clone. */
  orphanMs: 50,
  /** How much one link may buffer while its thread is stalled. */
  unreadBytesMax: 32 * KIB * KIB,
  /** At the relay. */
  connectionsMax: 1_000,
  bytesPerSecondMax: 8 * KIB * KIB,
  frameBytesMax: 64 * KIB + 1,
  /** What a frame counts at least towards the rate. */
  frameCostBytes: 256,
  relayQueueBytesMax: KIB * KIB,
  /** An endpoint sends a ping after 15 s without traffic. */
  silenceMsMax: 60_000,
  pongTimeoutMs: 1_000,
  tokenCharactersMin: 16,
} as const;
