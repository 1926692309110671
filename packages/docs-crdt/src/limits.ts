import { limits as apiLimits } from "@aspenjs/api";
import { assert } from "@aspenjs/runtime/internal";

const KIB = 1_024;
const MINUTE_MS = 60_000;

/** Every limit of this package. Beyond a limit the caller gets a typed error; no value is clamped. */
export const limits = {
  keyBytesMax: apiLimits.keyBytesMax,
  /** Values up to this size lie in their entry. Larger ones are blobs, and the entry holds hash and size. */
  inlineBytesMax: 4 * KIB,
  blobBytesMax: 2 ** 44,
  /** An encoded entry with its grant and both signatures. */
  entryBytesMax: 8 * KIB,
  /** An entry that is dated further ahead waits until its time has come. */
  aheadMsMax: 10 * MINUTE_MS,
  /** An own entry that is further ahead gets a new time if a peer holds it back. Others are due soon anyway. */
  redatedAheadMsMin: 30 * MINUTE_MS,
  /** Entries that wait. Beyond it, those that are furthest ahead are refused. */
  waitingEntriesMax: 1_000,
  /** Entries of one update of a Yjs document: 16 MiB. */
  mergedUpdatePartsMax: 4_096,
  /** Edits that a full storage has refused are tried again at least this often. */
  editRetryMsMax: 10_000,
  /** The awareness state of one participant, as JSON. */
  presenceStateBytesMax: 16 * KIB,
  presenceStateDepthMax: 64,
  /** Participants in all Yjs documents of one document. */
  presenceStatesMax: 2_000,
  /** A message about awareness ends after about this much, or after this many participants. */
  presenceMessageBytesTarget: 32 * KIB,
  presenceReportsMax: 500,
  presenceMessageBytesMax: 80 * KIB,
  /** The least time between two such messages to one peer about one document. */
  presenceDelayMs: 25,
  /** Such messages of one peer about one document that are read in each period. */
  presenceMessagesMax: 60,
  presencePeriodMs: 1_000,
  /** Entries that one query returns. */
  pageEntriesMax: 1_000,
  ticketBytesMax: 64 * KIB,
  /** Grants of one author, which a ticket and a copy hold. */
  grantsMax: 8,
  grantPrefixBytesMax: 128,
  ticketPeersMax: 16,
  /** A message of the reconciliation ends after about this much. The rest follows in later ones. */
  messageBytesTarget: 64 * KIB,
  messageBytesMax: 512 * KIB,
  /** More than fit into the target, with those of the longest prefixes. */
  messagePartsMax: 2_560,
  /** Round trips of one reconciliation without any new entry. A few are enough for millions of entries. */
  idleRoundTripsMax: 32,
  /** Documents that a node shares with its peers. */
  documentsMax: 1_000,
  /** Reconciliations that a node has begun, and messages of peers that it answers at a time. */
  sessionsMax: 8,
  /** The limit on reconciliations with one peer, so that a slow peer does not hold up the others. */
  sessionsPerPeerMax: 2,
  servedMessagesMax: 64,
  answerTimeoutMs: 30_000,
  /** Copies are compared about this often, besides on connecting and after changes. */
  roundMs: MINUTE_MS,
  /** After a failure, the next attempt follows after this time, then after twice as much, up to `roundMs`. */
  retryMsMin: 1_000,
  /** Large values that a document fetches at a time. */
  contentFetchesMax: 4,
  /** Large values that no peer had, and that are asked for again before a pause. */
  contentAttemptsMax: 64,
  /** Peers that are asked for a large value. */
  contentProvidersMax: 8,
  /** A copy in a page removes the large values that no entry names this long after it was opened or has changed. */
  valueGarbageDelayMs: 5_000,
  /** How long a call in a page waits for another tab to release the large values. */
  valueLockWaitMsMax: 10_000,
  /** Changes within this time after another one go to the peers together. */
  newsDelayMs: 50,
  /** More new entries than these go to peers by comparing copies, not by gossip. */
  gossipBytesMax: 16 * KIB,
  gossipMessageBytesMax: 32 * KIB,
  /** Messages of the gossip about one document that are read in each period. */
  gossipMessagesMax: 100,
  gossipPeriodMs: 1_000,
  /** After a change went by gossip, the copy is compared with one of these peers, in case messages were lost. */
  gossipRepairMs: 2_000,
  /** Peers of which a document remembers what they had when both were equal. */
  rememberedPeersMax: 1_000,
  /** Entries that a reconciliation may send again, besides each one twice. */
  repeatedEntriesMax: 1_000,
} as const;

assert(
  limits.gossipBytesMax + limits.entryBytesMax <= limits.gossipMessageBytesMax,
  "the last entry of a gossiped message fits too",
);

/** The heads of its cells, and two numbers. */
const REPORT_FRAME_BYTES = 32;
const PROOF_BYTES = 4 * KIB;
assert(
  limits.presenceMessageBytesTarget + limits.keyBytesMax + limits.presenceStateBytesMax + PROOF_BYTES <=
    limits.presenceMessageBytesMax - limits.presenceReportsMax * REPORT_FRAME_BYTES,
  "the last state of a message about awareness fits too",
);

/** Heads of cells, numbers, two cryptographic keys and two signatures. */
const ENTRY_FRAME_BYTES = 512;
assert(
  limits.keyBytesMax + limits.grantPrefixBytesMax + limits.inlineBytesMax + ENTRY_FRAME_BYTES <= limits.entryBytesMax,
  "the largest key, value and grant fit into an entry",
);
