import { assert } from "@aspenjs/runtime/internal";
import { limits as directoryLimits } from "@aspenjs/data-directory/internal";
import { protocolLimits } from "@aspenjs/protocol";

const bounds = {
  /** A peer that has neither proved the cluster secret nor shown a ticket by then is disconnected. */
  unauthenticatedPeerMs: 5_000,
  /**
   * How many unauthenticated peers may be connected at a time. A further one replaces the one that has been connected
   * longest.
   */
  unauthenticatedPeersMax: 128,
  /** How many bytes of requests this node holds for one unauthenticated peer. That is enough for the largest ticket. */
  unauthenticatedBytesMax: 128 * 1_024,
  /** How many log lines of one kind unauthenticated peers may cause per second. Further lines are only counted. */
  unauthenticatedLinesPerSecondMax: 10,
  /** The timeout of each step in which two nodes prove the cluster secret to each other. */
  admissionStepMs: 5_000,
  admissionRetryMs: 1_000,
  /** The timeout for connecting to one address of a node. */
  dialMs: 5_000,
  clusterCallMs: 5_000,
  /** How long the leader waits for a member to say what it understands. */
  featuresMs: 1_000,
  /** How often a leader asks the members whether all of them support a newer format of writes, until they do. */
  writeLevelPeriodMs: 500,
  /** How long the first leader of a cluster that was stopped waits for members, to raise the write level before it serves. */
  writeLevelWaitMs: 2_000,
  /** The default limit of clients that are connected to one node. */
  clientsMax: 10_000,
  /** The share of a node's clients, and of its watches, that one ticket may have. */
  ticketShareMax: 0.9,
  /**
   * A node with more clients tells them to connect to the other members in advance, and reports progress less often.
   */
  fewClientsMax: 256,
  /** Each client beyond `fewClientsMax` adds this much to the election timeout, up to `electionGraceMsMax`. */
  electionGracePerClientMs: 0.4,
  electionGraceMsMax: 3_000,
  /** How many decrypted session numbers a node caches. */
  sessionNumbersMax: 50_000,
  /** How long a stopping leader tries to transfer its leadership. */
  handOverMs: 2_000,
  /** How long each service of a node may take to stop, before the next one is stopped anyway. */
  serviceStopMs: 30_000,
  /** How often a new leader tries again to begin its duties. */
  leaderRetryMs: 200,
  /** How often a leader checks whether a learner has caught up. */
  promotionPollMs: 500,
  /**
   * How often a node without a cluster looks for peers, and how long its plan must stay the same before it bootstraps
   * one.
   */
  bootstrapPeriodMs: 1_000,
  bootstrapSettleMs: 2_000,
  /**
   * How often a node with a list of members asks each address while it waits for its cluster. `surveyPeriodMs` applies
   * afterwards.
   */
  formationPeriodMs: 200,
  surveyPeriodMs: 2_000,
  /**
   * How long a node that its cluster has rejected keeps running, so that the other nodes can meet it and report the
   * reason.
   */
  refusalLingerMs: 3_000,
  /** How long a starting node waits for a silent address, at which a node with a copy of its directory might run. */
  cloneProbeMs: 2_000,
  /**
   * After this long, a node's agreement to bootstrap a cluster can no longer be used, and the node may agree to other
   * initial members.
   */
  foundingMs: 15_000,
  /**
   * How often an instance announces itself to the leader again. The leader forgets an announcement after three times as
   * long.
   */
  announcementPeriodMs: 5_000,
  /** A voter that is silent for this long, and for three election timeouts, gives its vote to another instance. */
  voterAwayMs: 5_000,
  /** An instance without a vote that is silent for this long is no longer a member, until it comes back. */
  copyGoneMs: 20_000,
  /**
   * How long a stopping node tries to hand over its vote and its content. Closing its client may take 4 s before that.
   */
  departureMs: 24_000,
  /** How long a stopping node waits for one response from the leader. */
  departureContactMs: 2_000,
  /**
   * How long the response to a change of a document waits for a second member to have it. It is below the 800 ms after
   * which a client repeats a request.
   */
  documentHandOnMs: 500,
  /** How many discovered peers a node without a cluster contacts in one round. */
  peersInSightMax: 64,
  /** How often a node checks each other member, and how long it waits for the response. */
  observationPeriodMs: 2_000,
  observationStepMs: 1_500,
  /**
   * How often a node's health check dials a member that is not connected, to tell a refusal from silence. The transport
   * reconnects independently of this.
   */
  absentPeerPeriodMs: 10_000,
  /**
   * How often a node asks a member to dial the addresses that this node announces, to check that they are reachable.
   */
  reachPeriodMs: 60_000,
  /** How often a node checks whether its own addresses have changed. */
  addressPollMs: 2_000,
  /**
   * How often a node checks the tickets of connected clients, and ends the connections and streams of those that are no
   * longer valid.
   */
  ticketCheckMs: 500,
  /** The longest chain of tickets, each issued with the one before, that a ticket can descend from. */
  ticketIssuersMax: 256,
  /** How often a node takes the next step while the cluster secret is being replaced. */
  rotationPollMs: 500,
  /** How often a member checks whether it has news for the node registry, and the leader whether to write it. */
  registryPeriodMs: 1_000,
  /** After this many registry periods without a leader, and again after as many, a node asks whether it was removed. */
  removalCheckPeriods: 3,
  /** A member that has not answered its leader for this long is offline. */
  memberSilenceMs: 3_000,
  /** The node registry is written at least this often, to update the times at which nodes were last seen. */
  lastSeenPeriodMs: 60_000,
  /** How long a stopping node waits for the leader or the members to acknowledge that it stops. */
  farewellMs: 500,
  /** While many batches of keep-alives are under way, those that arrive within this time share one log entry. */
  keepAliveBatchMs: 10,
  /**
   * On a node with many clients, keep-alives always wait this long to share a log entry, but at most a hundredth of the
   * lease's remaining time.
   */
  crowdedKeepAliveBatchMs: 100,
  /** How often a leader looks for the next lease that is due. */
  leasePollMs: 200,
  /**
   * How many leases or keys one log entry may end. It is limited because a node does nothing else while it applies the entry.
   */
  expiryBatchMax: 1_000,
  /** How many writes and reads may wait for a new leader to set log time. */
  heldCallsMax: 65_536,
  /** The least time between two entries that end leases, unless more than a batch is due. */
  expirySpacingMs: 25,
  /** A lease ends this long after its deadline: the response to its owner's last keep-alive may still be on the way. */
  leaseGraceMs: 20,
  /** How many of its latest responses to clients a node uses for its latency statistics. */
  answerSamplesMax: 1_024,
  /** The default limit of watches on one node, for all clients together. */
  watchersMax: 100_000,
  /** How many watch streams are written to in one turn of the event loop. */
  watchStreamsPerTurn: 256,
  /** How many bytes of changes a node encodes for all watches together before it yields to other work. */
  watchBytesPerTurn: 4 * 1_048_576,
  /**
   * When watches catch up from the history, the node yields to other work after this many matches of a revision and a
   * watch.
   */
  watchMatchesPerTurn: 16_384,
  /** On a node with many watch streams, those that fall behind within this time read the history together. */
  watchCatchUpBatchMs: 25,
  watchCatchUpStreamsMax: 1_024,
  /** How many bytes of the history of changes are read at once. */
  watchPageBytes: 256 * 1_024,
  /**
   * The default limit of bytes queued for the watches of one client. Beyond it, those watches catch up from the history
   * later.
   */
  watchQueueBytesMax: 1_048_576,
  /** Log subscriptions that a node serves. */
  logSubscribersMax: 100,
  /** Backups that a node makes at a time. */
  backupsMax: 2,
  /** How many bytes of the log are read at once, and so buffered for each subscriber. A single entry may be larger. */
  logPageBytes: 256 * 1_024,
  streamChunkBytesMax: 256 * 1_024,
  /** How often a watch or log stream reports its position when there is nothing else to send. */
  streamProgressMs: 1_000,
  /**
   * A node that has known no leader for this long ends its watch and log streams, so that clients go to another node.
   */
  leaderlessMsMax: 3_000,
  /** The delay before the next attempt to write to a client whose queue is full. */
  streamRetryMs: 50,
  /** Uploads of large values from one client to a node at a time, and as many downloads. */
  valueStreamsPerClientMax: 16,
  /** Transfers of large values between a node and all clients at a time. */
  valueStreamsMax: 256,
  /** An upload is aborted if its client sends nothing for this long. */
  valueSilenceMs: 300_000,
  /** How long an upload whose client has disconnected can be resumed. */
  uploadResumeMs: 60_000,
  /** The default limit of the size of one value: 1 TiB. */
  valueBytesMax: 2 ** 40,
  /** How much disk space large values must leave free for the log and the state. */
  blobReserveBytes: 256 * 1_048_576,
  /** The default for how long a blob stays after the last key has stopped referencing it. */
  blobGraceMs: 300_000,
  /**
   * How long a blob is protected from garbage collection for a pending write. For `blobConfirmedMs`, its replicas need
   * not be counted again.
   */
  blobUnderWayMs: 600_000,
  blobConfirmedMs: 60_000,
  /** Once the required number of members has a blob, the write waits at least this long for the remaining replicas. */
  blobPatienceMs: 5_000,
  /**
   * The deadline for a member to fetch a blob. It is long because the member itself gives up on providers that send
   * nothing.
   */
  blobFetchMs: 86_400_000,
  /** The most members that one blob is fetched from. */
  blobProvidersMax: 16,
  /**
   * How often a node looks for newly referenced blobs. The next two say how often it checks all blobs for missing ones,
   * and collects garbage.
   */
  blobKeepMs: 1_000,
  blobReviewMs: 600_000,
  blobCollectMs: 60_000,
  /** How often a node compares all its blobs with their hashes, and how fast. */
  blobScrubMs: 7 * 86_400_000,
  blobScrubBytesPerSecond: 8 * 1_048_576,
  /** The speed at which a node verifies its blobs when a client has asked for that and is waiting. */
  blobVerifyBytesPerSecond: 128 * 1_048_576,
  /** How many blobs may wait for verification because members have received wrong content for them. */
  blobDoubtsMax: 10_000,
  /** The most blobs that a node announces in the DHT, if it uses one. It adds `provisionsPerRound` in each period. */
  providedBlobsMax: 1_000,
  provisionsPerRound: 10,
  provisionPeriodMs: 10_000,
  /** How many missing blobs are fetched at a time. */
  blobRepairsMax: 4,
  /** How often a node looks for changes in the list of documents, and for peers that it should be connected to. */
  documentReviewMs: 250,
  /**
   * A document replica that nothing has used for this long is closed. Beyond `idleDocumentsMax` unused ones, the oldest
   * are closed sooner.
   */
  documentIdleMs: 5_000,
  idleDocumentsMax: 128,
  /** Documents that a node has open. Each takes four file descriptors. */
  openDocumentsMax: 10_000,
  /**
   * The shortest pause between two comparisons of documents with a member, used after a failure. `documentRoundMsMax`
   * is the pause at rest.
   */
  documentRoundMsMin: 1_000,
  documentRoundMsMax: 60_000,
  /** How many files of closed document replicas a node checks in each `documentRoundMsMax`, to notice lost ones. */
  checkedDocumentsMax: 200,
  /** How long a request waits for work on many documents, which then continues in the background. */
  documentWorkMs: 500,
  /** How long a backup retries a member that fails to compare its documents, before the backup fails. */
  documentPatienceMs: 5_000,
  /** The shortest pause between attempts to reach the peers in a document's ticket. It doubles up to the maximum. */
  documentDialMsMin: 250,
  documentDialMsMax: 3_000,
  /**
   * How often the leader looks for changes of exported and imported keys. It compares all of them every
   * `transferComparisonMs`.
   */
  transferPollMs: 50,
  transferComparisonMs: 600_000,
  /** How many exported or imported keys are compared in one batch. Up to `transferPendingKeysMax` may wait for that. */
  transferBatchKeys: 100,
  transferPendingKeysMax: 10_000,
  /**
   * The delay before an export or import retries a key whose content is missing. `transferStoreMs` is how often it
   * stores its progress.
   */
  transferRetryMs: 1_000,
  transferStoreMs: 1_000,
  /** How often a waiting call checks its condition. */
  pollMs: 25,
  /** The deadline of calls that have none of their own. */
  callMsDefault: 30_000,
} as const;

/** The limits and intervals of a node. */
export const limits = {
  ...bounds,
  ...directoryLimits,
} as const;

assert(
  limits.admissionStepMs <= limits.unauthenticatedPeerMs,
  "an admission step ends before the peer is disconnected",
);
assert(
  protocolLimits.ticketBytesMax + protocolLimits.admissionMessageBytesMax < limits.unauthenticatedBytesMax,
  "an unauthenticated peer can send the largest ticket",
);
assert(protocolLimits.watchesMax <= limits.watchersMax, "a node has room for all watches of one client");
assert(
  limits.departureMs + 2 * limits.handOverMs < limits.serviceStopMs,
  "a hand-over ends before the next service stops",
);
assert(limits.pollMs < limits.clusterCallMs, "a waiting call checks its condition more than once");
assert(limits.surveyPeriodMs < limits.refusalLingerMs, "the other nodes meet a refused node before it stops");
