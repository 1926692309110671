import { protocolLimits } from "@aspenjs/protocol";

const WATCH_REQUESTS_PER_CHUNK = 64;

/** All bounds and waits of one client. */
export const limits = {
  /** Calls that run at the same time, including those that wait between two attempts. */
  callsInFlightMax: 1_000,
  /** Calls that wait for a slot. Beyond this a call fails with `resource_exhausted`. */
  callsQueuedMax: 10_000,
  /** The deadline of a call that has none of its own, with all its retries. */
  deadlineMsDefault: 10_000,
  /** The longest deadline of a call. */
  deadlineMsMax: protocolLimits.deadlineMsMax,
  /** For dialing one address. The attempt that started the dial tries another endpoint after `dialPatienceMs`. */
  dialTimeoutMs: 5_000,
  dialPatienceMs: 1_000,
  /** How long another node answers at an address, and no member anywhere, before the cluster counts as replaced. */
  strangerPatienceMs: 10_000,
  helloTimeoutMs: 2_000,
  /** How long a hello waits for the function that renews the ticket: after the old one has expired, and before. */
  ticketFetchMs: 5_000,
  ticketPatienceMs: 500,
  /** For this long after an answer of that function, hellos do not call it again. */
  ticketReuseMs: 1_000,
  /** For telling each other what client and node understand, which nothing waits for but large values. */
  featuresTimeoutMs: 10_000,
  /** How long one attempt waits for an answer. Doubles with every attempt of the call that times out. */
  attemptTimeoutMs: 800,
  /** How long a node waits for a change of a document, less than one attempt; and for how long nodes may be away. */
  documentWaitMs: 500,
  documentPatienceMs: 30_000,
  /** Requests up to this size share the link with larger ones, and do not wait until those have been sent. */
  smallRequestBytesMax: 64 * 1_024,
  /** Requests above that size take turns, so that those under way have no more than this together. */
  largeRequestsBytesMax: 8 * 1_048_576,
  /** A write that has arrived before an earlier one this often waits for the answer to that one. */
  earlyArrivalsMax: 4,
  /** So do all writes for this long, after a cluster with a node of an earlier release could not order them. */
  unorderedClusterMs: 10_000,
  /** The slowest link on which the largest write needs one attempt. Large requests wait longer for their answer by this. */
  linkBytesPerSecondMin: 1_048_576,
  /** How fast a node handles large requests, at least. Small calls wait for it, and back-offs of large ones grow by it. */
  nodeBytesPerSecondMin: 16 * 1_048_576,
  /**
   * How long an unresponsive node is skipped. Followers still name a stopped leader until their election timeout has
   * passed.
   */
  silenceCoolDownMs: 1_000,
  /** A back-off takes between its base and twice the base. The base doubles from the minimum to the maximum. */
  backOffBaseMsMin: 10,
  backOffBaseMsMax: 250,
  /** Hints about the leader that are followed in a row without a wait. */
  leaderHintsMax: 4,
  /** How long other nodes are preferred to one that could not be reached. Doubles with every failure. */
  coolDownMsMin: 100,
  coolDownMsMax: 2_000,
  /** For asking a node for the members, when another one named a leader that the client does not know. */
  refreshTimeoutMs: 1_000,
  /** How often a client that makes calls asks for the members. */
  membersPeriodMs: 2_000,
  /** The durations of reads with and without witnesses are compared in groups of this size. */
  witnessGroupReads: 32,
  /** After this many groups with witnesses, one group of ordinary reads is measured again. */
  witnessGroupsMax: 256,
  /** Groups of ordinary reads before witnesses are tried again. Doubles up to this with every failure in a row. */
  witnessPauseGroupsMax: 1_024,
  /** A read waits for its witnesses this many times as long as an ordinary read takes, and at least the minimum. */
  witnessPatienceShare: 4,
  witnessPatienceMsMin: 20,
  /** One of many clients connects to a further member after the minimum and a random part of the spread. */
  standbyDelayMsMin: 1_000,
  standbySpreadMs: 5_000,
  /** The same after a connection has ended or failed. A failover goes first, and the node may be down for long. */
  standbyRetryMsMin: 20_000,
  standbyRetrySpreadMs: 40_000,
  /** A client in use that is not one of many asks again after this time, since more clients may have come. */
  crowdCheckMs: 30_000,
  /** One of many clients waits up to this long for an answer, and up to this much longer between attempts. */
  crowdAttemptMs: 8_000,
  crowdBackOffMsMax: 1_000,
  /** It waits this long for a stream to open, and for its next event. A node with many streams sends half as many. */
  crowdStreamMs: 8_000,
  /** The same before it moves a stream whose node has failed, so that the election and the renewals of leases go first. */
  streamMoveDelayMsMin: 250,
  streamMoveSpreadMs: 2_000,
  /** After a full leader has refused the client, calls ask only that node for this long, and so fail at once. */
  fullLeaderMs: 1_000,
  /** A stream without watches ends at this many progress notices. Until then the next watch needs no new one. */
  idleStreamNoticesMax: 3,
  /** For opening a stream of watches or of the log on a node. */
  streamOpenMs: 2_000,
  /** A node that has served a stream for this long has a leader. Nodes without one end streams sooner. */
  streamProvenMs: 10_000,
  /** A node sends an event on each stream about once a second. After this time without one it is unresponsive. */
  streamSilenceMs: 4_000,
  /** Changes that wait for the reader of one watch. */
  watchQueueBytesMax: 4 * 1_048_576,
  watchRequestsPerChunk: WATCH_REQUESTS_PER_CHUNK,
  /** Former name of `watchRequestsPerChunk`, still valid. */
  watchAsksPerChunk: WATCH_REQUESTS_PER_CHUNK,
  /** Entries that wait for the reader of one log subscription, not counting the latest batch. */
  logQueueBytesMax: 4 * 1_048_576,
  /** Copies of what a stream has last sent, in case that a node needs it again: 16 MiB. */
  replayBlockBytes: 1_048_576,
  replayBlocksMax: 16,
  /** Attempts to continue an upload where it was, before another node gets all of it. */
  resumeAttemptsMax: 3,
  /** For closing the session in `close`. A session that stays open expires by itself. */
  closeSessionTimeoutMs: 500,
} as const;
