import { assert } from "@aspenjs/runtime/internal";
import { limits as directoryLimits } from "@aspenjs/data-directory/internal";
import { protocolLimits } from "@aspenjs/protocol";

const bounds = {
  /** A peer that has neither proved the cluster secret nor shown a ticket by then is disconnected. */
  unauthenticatedPeerMs: 5_000,
  /** Such peers at a time. One more takes the place of the one that has been connected longest. */
  unauthenticatedPeersMax: 128,
  /** Bytes of requests that one of them may make this node hold: a ticket and some more. */
  unauthenticatedBytesMax: 128 * 1_024,
  /** Log lines of one kind that they may cause; the rest is counted. */
  unauthenticatedLinesPerSecondMax: 10,
  /** Each step of the admission of one peer. */
  admissionStepMs: 5_000,
  admissionRetryMs: 1_000,
  /** To reach one address of a node that is to become a member. */
  dialMs: 5_000,
  clusterCallMs: 5_000,
  /** How long the leader waits for a member to say what it understands, and when it asks again. */
  featuresMs: 1_000,
  featuresPeriodMs: 10_000,
  /** How often a leader asks the members whether the write level can rise, until it has. */
  writeLevelPeriodMs: 2_000,
  /** Default of the clients of a node. */
  clientsMax: 10_000,
  /** The part of the clients, and of the watches, that one ticket may have. */
  ticketShareMax: 0.9,
  /** A node with more clients tells them to connect to the other members in advance, and reports progress less often. */
  fewClientsMax: 256,
  /** Each further client adds this much to the election timeout, up to the maximum. */
  electionGracePerClientMs: 0.4,
  electionGraceMsMax: 3_000,
  /** Session numbers that a node keeps decrypted. */
  sessionNumbersMax: 50_000,
  /** What a leader that stops spends on transferring its leadership. */
  handOverMs: 2_000,
  /** What each service of a node may take to stop, before the next one is stopped. */
  serviceStopMs: 30_000,
  /** How often a new leader tries again to begin its duties. */
  leaderRetryMs: 200,
  /** How often a leader checks whether a learner has caught up. */
  promotionPollMs: 500,
  /**
   * How often a node without a cluster looks for peers, and how long its plan must stay the same before it founds one.
   */
  bootstrapPeriodMs: 1_000,
  bootstrapSettleMs: 2_000,
  /** How often a node with a list of members asks each address: while it waits for its cluster, and otherwise. */
  formationPeriodMs: 200,
  surveyPeriodMs: 2_000,
  /** How long a node that cannot belong to the listed cluster still answers. */
  refusalLingerMs: 3_000,
  /** How long a node that starts waits for a silent address, at which its clone might run. */
  cloneProbeMs: 2_000,
  /** A founder that has not used an agreement for this long does not use it any more. */
  foundingMs: 15_000,
  /** How often a copy repeats its announcement. The leader believes one for three times as long. */
  announcementPeriodMs: 5_000,
  /** A voter that is silent for this long, and for three election timeouts, gives its vote to another copy. */
  voterAwayMs: 5_000,
  /** A copy without a vote that is silent for this long is no longer a member, until it comes back. */
  copyGoneMs: 20_000,
  /** What a node that stops spends on handing over its vote and its content. Its client may take 4 s before that. */
  departureMs: 24_000,
  /** How long it waits for one answer of the leader. */
  departureContactMs: 2_000,
  /** How long a change of a document waits for a second member. A client repeats a request after 800 ms. */
  documentHandOnMs: 500,
  /** Discovered peers that a node without a cluster contacts in one round. */
  peersInSightMax: 64,
  /** How often a node checks each other member, and how long it waits for the answer. */
  observationPeriodMs: 2_000,
  observationStepMs: 1_500,
  /**
   * How often it dials a member that is not connected, to tell a refusal from silence. The transport dials by itself.
   */
  absentPeerPeriodMs: 10_000,
  /** How often it asks a member to dial the addresses that this node announces. */
  reachPeriodMs: 60_000,
  /** How often a node checks whether its own addresses have changed. */
  addressPollMs: 2_000,
  /** How often a node checks the tickets of connected clients: connections and streams of invalid ones end then. */
  ticketCheckMs: 500,
  /** Tickets that one ticket can descend from. */
  ticketIssuersMax: 256,
  /** How often a node takes the next step while the cluster secret is being replaced. */
  rotationPollMs: 500,
  /** How often a member checks whether it has news for the node registry, and the leader whether to write it. */
  registryPeriodMs: 1_000,
  /** After this many registry periods without a leader, and again after as many, a node asks whether it was removed. */
  removalCheckPeriods: 3,
  /** A member that has not answered its leader for this long is offline. */
  memberSilenceMs: 3_000,
  /** The registry is written at least this often, for the times at which nodes were last seen. */
  lastSeenPeriodMs: 60_000,
  /** What a node that stops spends on telling the leader. */
  farewellMs: 500,
  /** While many batches of keep-alives are under way, those that arrive within this time share one log entry. */
  keepAliveBatchMs: 10,
  /** The same at all times on a node with many clients, but at most a hundredth of the lease's remaining time. */
  crowdedKeepAliveBatchMs: 100,
  /** How often a leader looks for the next lease that is due. */
  leasePollMs: 200,
  /** Leases that one log entry ends. A node does nothing else while it applies the entry. */
  expiryBatchMax: 1_000,
  /** Writes and reads that wait for a new leader to delete the expired keys. */
  heldCallsMax: 65_536,
  /** The least time between two entries that end leases, unless more than a batch is due. */
  expirySpacingMs: 25,
  /** A lease ends this long after its deadline: the answer to its owner's last keep-alive may still be on the way. */
  leaseGraceMs: 20,
  /** The latest answers to clients whose latencies are summarized. */
  answerSamplesMax: 1_024,
  /** Default of the watches of all clients together. */
  watchersMax: 100_000,
  /** Watch streams that are written to in one turn of the event loop. */
  watchStreamsPerTurn: 256,
  /** Changes that are encoded for all watches together before the node lets other work go first. */
  watchBytesPerTurn: 4 * 1_048_576,
  /** Matches of a revision and a watch after which a turn of reading the history ends. */
  watchMatchesPerTurn: 16_384,
  /** On a node with many watch streams, those that need the history within this time read it together. */
  watchCatchUpBatchMs: 25,
  watchCatchUpStreamsMax: 1_024,
  /** History that is read at once. */
  watchPageBytes: 256 * 1_024,
  /** Default of what may be queued for one client. Beyond it the client's watches read the history later. */
  watchQueueBytesMax: 1_048_576,
  /** Log subscriptions that a node serves. */
  logSubscribersMax: 100,
  /** Backups that a node makes at a time. */
  backupsMax: 2,
  /** Log that is read at once, and so kept ready for each subscriber; one entry may be larger. */
  logPageBytes: 256 * 1_024,
  streamChunkBytesMax: 256 * 1_024,
  /** How often a watch or log stream reports its position when there is nothing else to send. */
  streamProgressMs: 1_000,
  /**
   * A node that has known no leader for this long ends its watch and log streams, so that clients go to another node.
   */
  leaderlessMsMax: 3_000,
  /** Before the next attempt to write to a client whose queue is full. */
  streamRetryMs: 50,
  /** Transfers of large values between a node and one client at a time. */
  valueStreamsPerClientMax: 16,
  /** The same for all clients of a node together. */
  valueStreamsMax: 256,
  /** A client that sends nothing of its content for this long is given up. */
  valueSilenceMs: 300_000,
  /** An upload whose client was lost waits for it for this long. */
  uploadResumeMs: 60_000,
  /** Default of the largest value: 1 TiB. */
  valueBytesMax: 2 ** 40,
  /** What content must leave free on the disk for the log and the state. */
  blobReserveBytes: 256 * 1_048_576,
  /** Default of how long a blob stays after the last key has stopped naming it. */
  blobGraceMs: 300_000,
  /** How long a blob is protected for a write under way, and for how long its copies need not be counted again. */
  blobUnderWayMs: 600_000,
  blobConfirmedMs: 60_000,
  /** Once enough members have a blob, how long the others may take at least. */
  blobPatienceMs: 5_000,
  /** For a member to fetch a blob. The member itself gives up providers that send nothing. */
  blobFetchMs: 86_400_000,
  /** Members that one blob is fetched from. */
  blobProvidersMax: 16,
  /** How often a node looks for new blobs, for all blobs that it lacks, and for garbage. */
  blobKeepMs: 1_000,
  blobReviewMs: 600_000,
  blobCollectMs: 60_000,
  /** How often a node compares all its blobs with their hashes, and how fast. */
  blobScrubMs: 7 * 86_400_000,
  blobScrubBytesPerSecond: 8 * 1_048_576,
  /** The speed of that comparison when a client has asked for it, and waits. */
  blobVerifyBytesPerSecond: 128 * 1_048_576,
  /** Blobs of which members have received wrong content, and that are not compared yet. */
  blobDoubtsMax: 10_000,
  /** Blobs that a node provides in the DHT, if it uses one: in all, and new ones in a round. */
  providedBlobsMax: 1_000,
  provisionsPerRound: 10,
  provisionPeriodMs: 10_000,
  /** Missing blobs that are fetched at a time. */
  blobRepairsMax: 4,
  /** How often a node looks for changes in the list of documents, and for peers that it should be connected to. */
  documentReviewMs: 250,
  /** A copy that nothing has used for this long is closed. Beyond this many unused ones, the oldest are closed sooner. */
  documentIdleMs: 5_000,
  idleDocumentsMax: 128,
  /** Documents that a node has open. Each takes four file descriptors. */
  openDocumentsMax: 10_000,
  /** Between comparisons of the digests of two members: the first after a change or a failure, and at rest. */
  documentRoundMsMin: 1_000,
  documentRoundMsMax: 60_000,
  /** Closed copies whose files a node looks for in each `documentRoundMsMax`. */
  checkedDocumentsMax: 200,
  /** How long a request waits for work on many documents, which then goes on without it. */
  documentWorkMs: 500,
  /** How long a member may fail to compare documents, before they are copied. */
  documentPatienceMs: 5_000,
  /** Between attempts to reach a peer that a document's ticket names. */
  documentDialMsMin: 250,
  documentDialMsMax: 3_000,
  /** How often the leader looks for changes of exported and imported keys, and compares all of them. */
  transferPollMs: 50,
  transferComparisonMs: 600_000,
  /** Keys that are compared at a time, and those that may wait for it. */
  transferBatchKeys: 100,
  transferPendingKeysMax: 10_000,
  /** Before a key is looked at again whose value is missing, and how often progress is stored. */
  transferRetryMs: 1_000,
  transferStoreMs: 1_000,
  /** How often a waiting call checks its condition. */
  pollMs: 25,
  /** For calls without a deadline of their own. */
  callMsDefault: 30_000,
} as const;

/** Bounds of a node's services. The last six are former names. */
export const limits = {
  ...bounds,
  ...directoryLimits,
  probationMs: bounds.unauthenticatedPeerMs,
  strangersMax: bounds.unauthenticatedPeersMax,
  strangerHeldBytesMax: bounds.unauthenticatedBytesMax,
  strangerLinesPerSecondMax: bounds.unauthenticatedLinesPerSecondMax,
  gatheringPeriodMs: bounds.bootstrapPeriodMs,
  gatheringSettleMs: bounds.bootstrapSettleMs,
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
