import { limits as apiLimits } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

const KIB = 1_024;
const MINUTE_MS = 60_000;

/** Every limit of this package. Beyond a limit the caller gets a typed error; no value is clamped. */
export const limits = {
  keyBytesMax: apiLimits.keyBytesMax,
  /** Values up to this size are stored in their entry. Larger ones are blobs, and the entry holds hash and size. */
  inlineBytesMax: 4 * KIB,
  blobBytesMax: 2 ** 44,
  /** The size of an encoded entry, including its grant and both signatures. */
  entryBytesMax: 8 * KIB,
  /** An entry that is dated further ahead of the local clock than this waits until its time has come. */
  aheadMsMax: 10 * MINUTE_MS,
  /**
   * A replica gives its own entry a new time if it is dated further ahead than this and a peer holds it back. Entries
   * that are less far ahead become due soon anyway.
   */
  redatedAheadMsMin: 30 * MINUTE_MS,
  /** How many future-dated entries can wait. Beyond this, those that are dated furthest ahead are refused. */
  waitingEntriesMax: 1_000,
  /** How many entries one update of a Yjs document can be split into, which makes about 16 MiB. */
  mergedUpdatePartsMax: 4_096,
  /** Edits that a full storage has refused are tried again at least this often. */
  editRetryMsMax: 10_000,
  /** The size of the awareness state of one participant, as JSON. */
  presenceStateBytesMax: 16 * KIB,
  presenceStateDepthMax: 64,
  /** How many awareness participants a document can have, in all its Yjs documents together. */
  presenceStatesMax: 2_000,
  /** An awareness message is cut off after about this many bytes, or after `presenceReportsMax` participants. */
  presenceMessageBytesTarget: 32 * KIB,
  presenceReportsMax: 500,
  presenceMessageBytesMax: 80 * KIB,
  /** The minimum time between two awareness messages to one peer about one document. */
  presenceDelayMs: 25,
  /** How many awareness messages of one peer about one document are accepted in each `presencePeriodMs`. */
  presenceMessagesMax: 60,
  presencePeriodMs: 1_000,
  /** The highest `limit` of a query. A query without a limit returns all its results. */
  pageEntriesMax: 1_000,
  ticketBytesMax: 64 * KIB,
  /** How many grants a ticket, and so the author of a replica, can have. */
  grantsMax: 8,
  grantPrefixBytesMax: 128,
  ticketPeersMax: 16,
  /** A reconciliation message is cut off after about this many bytes. The rest follows in later messages. */
  messageBytesTarget: 64 * KIB,
  messageBytesMax: 512 * KIB,
  /**
   * How many ranges a message can describe. It is more than fit into `messageBytesTarget`, plus the ranges that the
   * longest prefixes need.
   */
  messagePartsMax: 2_560,
  /**
   * How many round trips in a row may transfer no entry before a reconciliation fails. A few are enough for millions of
   * entries.
   */
  idleRoundTripsMax: 32,
  /** How many documents a node can share with its peers. */
  documentsMax: 1_000,
  /** How many reconciliations that this node has started can run at a time. */
  sessionsMax: 8,
  /** How many of those reconciliations can be with the same peer, so that a slow peer does not hold up the others. */
  sessionsPerPeerMax: 2,
  servedMessagesMax: 64,
  answerTimeoutMs: 30_000,
  /** Replicas are compared about this often, besides on connecting and after changes. */
  roundMs: MINUTE_MS,
  /** The delay before the first retry after a failure. It doubles with each further failure, up to `roundMs`. */
  retryMsMin: 1_000,
  /** How many large values a document fetches at a time. */
  contentFetchesMax: 4,
  /** How many failed fetches of large values are retried before the next pause. */
  contentAttemptsMax: 64,
  /** How many peers are asked for one large value. */
  contentProvidersMax: 8,
  /** A replica in a browser removes its unused large values this long after it was opened or has changed. */
  valueGarbageDelayMs: 5_000,
  /** How long a call in a browser waits for another tab to release the lock on the large values. */
  valueLockWaitMsMax: 10_000,
  /** After a change was sent to peers, further changes within this time are collected and sent together. */
  newsDelayMs: 50,
  /** New entries of more than this many bytes reach peers by reconciliation instead of gossip. */
  gossipBytesMax: 16 * KIB,
  gossipMessageBytesMax: 32 * KIB,
  /** How many gossip messages about one document are read in each `gossipPeriodMs`. */
  gossipMessagesMax: 100,
  gossipPeriodMs: 1_000,
  /** At least this long after gossiping a change, a replica reconciles with one peer, in case messages were lost. */
  gossipRepairMs: 2_000,
  /** For how many peers a replica remembers the position at which the two were last equal. */
  rememberedPeersMax: 1_000,
  /** A reconciliation fails once it has sent twice as many entries as the replica has, plus this many. */
  repeatedEntriesMax: 1_000,
} as const;

assert(
  limits.gossipBytesMax + limits.entryBytesMax <= limits.gossipMessageBytesMax,
  "the last entry of a gossiped message fits too",
);

/** The bytes of an encoded awareness report besides its key and state: the headers of its cells, and two numbers. */
const REPORT_FRAME_BYTES = 32;
const PROOF_BYTES = 4 * KIB;
assert(
  limits.presenceMessageBytesTarget + limits.keyBytesMax + limits.presenceStateBytesMax + PROOF_BYTES <=
    limits.presenceMessageBytesMax - limits.presenceReportsMax * REPORT_FRAME_BYTES,
  "the last state of a message about awareness fits too",
);

/** The bytes of an encoded entry besides key, prefix and value: headers, numbers, public keys and two signatures. */
const ENTRY_FRAME_BYTES = 512;
assert(
  limits.keyBytesMax + limits.grantPrefixBytesMax + limits.inlineBytesMax + ENTRY_FRAME_BYTES <= limits.entryBytesMax,
  "the largest key, value and grant fit into an entry",
);
