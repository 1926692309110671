import { protocolLimits } from "@aspenjs/protocol";

/** All bounds and waits of one client. */
export const limits = {
  /** How many calls are sent at the same time. Those that need no leader, such as `stale` reads, count separately. */
  callsInFlightMax: 1_000,
  /**
   * How many more calls may wait for a slot before further calls fail with `resource_exhausted`. Calls that wait for
   * earlier calls on their keys count separately.
   */
  callsQueuedMax: 10_000,
  /** The deadline of a call that has none of its own, with all its retries. */
  deadlineMsDefault: 10_000,
  /** The longest deadline of a call. */
  deadlineMsMax: protocolLimits.deadlineMsMax,
  /**
   * The timeout for dialing one address. The call that started the dial tries another endpoint after `dialPatienceMs`.
   */
  dialTimeoutMs: 5_000,
  dialPatienceMs: 1_000,
  /**
   * How long a foreign node must answer at a member's address, with no member reachable, before the cluster counts as
   * replaced.
   */
  strangerPatienceMs: 10_000,
  helloTimeoutMs: 2_000,
  /**
   * How long the client waits for the function that renews the ticket: `ticketFetchMs` if the old ticket has expired,
   * and `ticketPatienceMs` if it is still valid.
   */
  ticketFetchMs: 5_000,
  ticketPatienceMs: 500,
  /** For this long after the ticket function has answered, the client does not call it again. */
  ticketReuseMs: 1_000,
  /** How long one attempt waits for a response. Doubles with every attempt of the call that times out. */
  attemptTimeoutMs: 800,
  /**
   * How long a node holds a poll for changes of a document, which is less than an attempt's timeout.
   * `documentPatienceMs` is how long the polling goes on while no node answers.
   */
  documentWaitMs: 500,
  documentPatienceMs: 30_000,
  /** Requests up to this size share the link with larger ones, and do not wait until those have been sent. */
  smallRequestBytesMax: 64 * 1_024,
  /** The maximum total size of the requests above `smallRequestBytesMax` that are in flight. Further ones wait. */
  largeRequestsBytesMax: 8 * 1_048_576,
  /**
   * After a write has been rejected this often for overtaking an earlier write, it waits for the response to that
   * write.
   */
  earlyArrivalsMax: 4,
  /**
   * After a cluster below write level 3 could not order writes, each write waits for the responses to earlier writes to
   * its keys for this long.
   */
  unorderedClusterMs: 10_000,
  /**
   * The slowest link speed that the client allows for. The timeout of a large request grows by its transfer time at
   * this speed.
   */
  linkBytesPerSecondMin: 1_048_576,
  /**
   * The lowest speed at which a node is assumed to handle large requests. It extends the timeouts of small requests
   * behind them, and the back-offs of large ones.
   */
  nodeBytesPerSecondMin: 16 * 1_048_576,
  /**
   * How long an unresponsive node is skipped. Followers still name a stopped leader until their election timeout has
   * passed.
   */
  silenceCoolDownMs: 1_000,
  /** A back-off takes between its base and twice the base. The base doubles from the minimum to the maximum. */
  backOffBaseMsMin: 10,
  backOffBaseMsMax: 250,
  /** How many hints about the leader a call follows in a row without a back-off. */
  leaderHintsMax: 4,
  /** How long other nodes are preferred to one that could not be reached. Doubles with every failure. */
  coolDownMsMin: 100,
  coolDownMsMax: 2_000,
  /** The timeout for asking a node for the members, as when a node has named a leader that the client does not know. */
  refreshTimeoutMs: 1_000,
  /** How often a client that makes calls asks for the members. */
  membersPeriodMs: 2_000,
  /**
   * How many reads form a group. The client compares the median latency of groups with and without witnesses (voters
   * that it asks to confirm the leader).
   */
  witnessGroupReads: 32,
  /** After this many groups of reads with witnesses, the client measures one group of ordinary reads again. */
  witnessGroupsMax: 256,
  /**
   * The most groups of ordinary reads before reads with witnesses are tried again. The pause doubles with every failed
   * trial.
   */
  witnessPauseGroupsMax: 1_024,
  /** A read waits for its witnesses this many times as long as an ordinary read takes, and at least the minimum. */
  witnessPatienceShare: 4,
  witnessPatienceMsMin: 20,
  /**
   * If the cluster has many clients, a client connects to each further member after this delay plus a random part of
   * the spread.
   */
  standbyDelayMsMin: 1_000,
  standbySpreadMs: 5_000,
  /**
   * The delay before such a spare connection after one has ended or failed. It is long, because a failover has
   * priority, and the node may stay down.
   */
  standbyRetryMsMin: 20_000,
  standbyRetrySpreadMs: 40_000,
  /** How often an active client asks a node whether it has many clients, until a node says so. */
  crowdCheckMs: 30_000,
  /**
   * If the cluster has many clients, an attempt waits up to this long for its response, and a back-off is up to
   * `crowdBackOffMsMax` longer.
   */
  crowdAttemptMs: 8_000,
  crowdBackOffMsMax: 1_000,
  /**
   * If the cluster has many clients, a client waits this long for a stream to open, and for its next event. A node with
   * many streams sends events half as often.
   */
  crowdStreamMs: 8_000,
  /**
   * If the cluster has many clients, a client waits this long plus a random part of the spread before it moves a stream
   * off a failed node, so that the election and lease renewals go first.
   */
  streamMoveDelayMsMin: 250,
  streamMoveSpreadMs: 2_000,
  /**
   * After a leader at its limit of clients has rejected this client, calls ask only that node for this long, and so
   * fail at once.
   */
  fullLeaderMs: 1_000,
  /**
   * The watch stream is closed after this many progress notices without any watch. Until then a new watch can reuse it.
   */
  idleStreamNoticesMax: 3,
  /** The timeout for opening a stream of watches or of the log on a node. */
  streamOpenMs: 2_000,
  /**
   * A node that has served a stream for this long is assumed to have a leader, because nodes without one end streams
   * sooner.
   */
  streamProvenMs: 10_000,
  /** A node sends an event on each stream about once a second. After this time without one it is unresponsive. */
  streamSilenceMs: 4_000,
  /** The most bytes of changes that are buffered for the reader of one watch. */
  watchQueueBytesMax: 4 * 1_048_576,
  watchRequestsPerChunk: 64,
  /**
   * The most bytes of entries that are buffered for the reader of one log subscription, not counting the latest batch.
   */
  logQueueBytesMax: 4 * 1_048_576,
  /** An upload keeps its last 16 MiB in blocks of this size, so that it can send them again after a lost connection. */
  replayBlockBytes: 1_048_576,
  replayBlocksMax: 16,
  /** How often an upload tries to resume at the same node before it starts over at another one. */
  resumeAttemptsMax: 3,
  /** The timeout for closing the write session in `close`. A session that stays open expires by itself. */
  closeSessionTimeoutMs: 500,
} as const;
