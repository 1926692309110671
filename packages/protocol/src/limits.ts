import { limits } from "@aspenjs/kv";
import { assert } from "@aspenjs/runtime/internal";

const KIB = 1_024;
/** An upper bound on the CBOR headers and fixed fields of a message, without its payload. */
const MESSAGE_OVERHEAD_BYTES_MAX = 4 * KIB;
/** An upper bound on the CBOR headers, revisions, version and lease or expiry of one entry, without its key and value. */
const ENTRY_OVERHEAD_BYTES_MAX = 56;
/**
 * What one entry counts towards a decoder's cell limit: 1 for its list, 4 each for key and value, and 6 for its
 * numbers.
 */
const ENTRY_CELLS = 15;
/** The cells of a response besides its entries. */
const ANSWER_CELLS = 32;
/** The longest encoding of an integer. */
const INTEGER_BYTES_MAX = 9;

/** An upper bound on the CBOR headers and flags of one item of a multi command or a transaction. */
const ITEM_OVERHEAD_BYTES_MAX = 32;
/** An upper bound on all CBOR headers and flags of one command. */
const COMMAND_OVERHEAD_BYTES_MAX = 64 * KIB;
/** The length of the longest encoded command. */
export const LOG_COMMAND_BYTES_MAX = limits.commandBytesMax + COMMAND_OVERHEAD_BYTES_MAX;

/** The largest number of writes in one request, and in one log entry. */
export const WRITE_BATCH_MAX = 500;

/**
 * The number of writes that cost a node more time than the disk sync and the messages that they share. A client sends a
 * batch of this size to a lone local node without waiting for more, so that the node works on it while the client
 * prepares the next.
 */
export const PIPELINED_WRITES = 32;

/** An upper bound on the CBOR headers and numbers in the result of one transaction step, without its entries. */
const OPERATION_OVERHEAD_BYTES_MAX = 32;
const OPERATION_CELLS = 5;
const RESULT_OVERHEAD_BYTES_MAX = 256;
const RESULT_CELLS = 16;

/** The length of the longest encoded result: keys, values, and the heads of all entries and operations. */
export const COMMAND_RESULT_BYTES_MAX =
  limits.resultBytesMax +
  limits.resultEntriesMax * ENTRY_OVERHEAD_BYTES_MAX +
  limits.transactionItemsMax * OPERATION_OVERHEAD_BYTES_MAX +
  RESULT_OVERHEAD_BYTES_MAX;

/** The number of cells that `decodeRow` must allow for a result: with many entries it has more cells than other rows. */
export const COMMAND_RESULT_CELLS_MAX =
  limits.resultEntriesMax * ENTRY_CELLS + limits.transactionItemsMax * OPERATION_CELLS + RESULT_CELLS;

const ERROR_MESSAGE_BYTES_MAX = 512;

const TICKET_ADDRESSES_MAX = 16;
const TICKET_KEY_PREFIXES_MAX = 16;
const TICKET_BYTES_MAX = 32 * KIB;

const REVOCATIONS_MAX = 10_000;
/** The encoded size of one revocation: the id of a ticket and its expiry time. */
const REVOCATION_BYTES_MAX = 16 + INTEGER_BYTES_MAX;

const SECRET_NAME_BYTES = 16;
const SECRETS_RETIRED_MAX = 256;

const BACKUP_PART_ENTRIES_MAX = 10_000;

const DOCUMENTS_MAX = 1_000;

const REMOVED_NODES_MAX = 32;
const RELEASE_BYTES_MAX = 64;
/** The largest encoded size of one node in the registry, with all its addresses. */
const REGISTERED_NODE_BYTES_MAX =
  limits.nodeAddressesMax * (limits.addressBytesMax + 3) +
  limits.peerIdBytesMax +
  RELEASE_BYTES_MAX +
  4 * INTEGER_BYTES_MAX;

const WATCH_CHANGE_OVERHEAD_BYTES = 2 * ENTRY_OVERHEAD_BYTES_MAX + 8;
/** The largest encoded size of one change in a watch, with its entry and the previous entry. */
const WATCH_CHANGE_BYTES_MAX = 2 * (limits.keyBytesMax + limits.valueBytesMax) + WATCH_CHANGE_OVERHEAD_BYTES;
const WATCH_PART_BYTES = 256 * KIB;
const WATCH_PART_CHANGES_MAX = 1_000;
const WATCH_REQUEST_BYTES_MAX = 2 * limits.rangeBoundBytesMax + KIB;
const WATCH_EVENT_BYTES_MAX = WATCH_PART_BYTES + WATCH_CHANGE_BYTES_MAX + MESSAGE_OVERHEAD_BYTES_MAX;
const WATCH_EVENT_CELLS_MAX = WATCH_PART_CHANGES_MAX * (2 * ENTRY_CELLS + 4) + ANSWER_CELLS;

/**
 * How much a transaction can grow when its key ranges are narrowed to the prefixes of a log subscription, which may
 * lengthen both bounds of each range.
 */
const LOG_CUT_BYTES_MAX = limits.transactionItemsMax * 2 * (limits.keyBytesMax + 8);
const LOG_REQUEST_BYTES_MAX = limits.logKeyPrefixesMax * (limits.keyBytesMax + 3) + KIB;
const LOG_EVENT_BYTES_MAX = LOG_COMMAND_BYTES_MAX + LOG_CUT_BYTES_MAX + MESSAGE_OVERHEAD_BYTES_MAX;

/** The bounds of all messages of this package. A message beyond its bound is rejected as a whole. */
export const protocolLimits = {
  /** The longest time that a client may give a node for one request. */
  deadlineMsMax: 3_600_000,
  clientRequestBytesMax: LOG_COMMAND_BYTES_MAX + MESSAGE_OVERHEAD_BYTES_MAX,
  clientAnswerBytesMax: COMMAND_RESULT_BYTES_MAX + MESSAGE_OVERHEAD_BYTES_MAX,
  /** Large results and full pages have more cells than other messages of their size. */
  clientAnswerCellsMax: COMMAND_RESULT_CELLS_MAX + ANSWER_CELLS,
  clusterMessageBytesMax: 1_024 * KIB,
  admissionMessageBytesMax: KIB,
  rangeBoundBytesMax: limits.rangeBoundBytesMax,
  /** A continuation is opaque text made of one key. */
  continuationBytesMax: 4 * limits.keyBytesMax,
  /** The most leases that one command in the Raft log can renew or expire. */
  leaseBatchMax: 10_000,
  /** Watches of one client, which share a stream. */
  watchesMax: 1_000,
  watchRequestBytesMax: WATCH_REQUEST_BYTES_MAX,
  /** A part of a revision ends with the change that reaches this length, or after this many changes. */
  watchPartBytes: WATCH_PART_BYTES,
  watchPartChangesMax: WATCH_PART_CHANGES_MAX,
  watchChangeOverheadBytes: WATCH_CHANGE_OVERHEAD_BYTES,
  watchEventBytesMax: WATCH_EVENT_BYTES_MAX,
  watchEventCellsMax: WATCH_EVENT_CELLS_MAX,
  logRequestBytesMax: LOG_REQUEST_BYTES_MAX,
  /** Keys, values and range bounds of a transaction whose ranges were limited to the prefixes of a subscription. */
  logTransactionBytesMax: limits.commandBytesMax + LOG_CUT_BYTES_MAX,
  logEventBytesMax: LOG_EVENT_BYTES_MAX,
  clusterIdBytesMax: 128,
  peerIdBytesMax: limits.peerIdBytesMax,
  /** Writers shorten longer messages of errors. */
  errorMessageBytesMax: ERROR_MESSAGE_BYTES_MAX,
  /** How far a write's sequence number may exceed the number up to which its client has acknowledged all results. */
  sessionWindowMax: 1_024,
  /** Earlier writes that one write may name. With these, the head of a session's row still has one byte. */
  earlierWritesMax: 16,
  nonceBytes: 32,
  proofBytes: 32,
  secretBytesMin: 32,
  secretBytesMax: 1_024,
  /** Secrets that a node accepts at the same time. There are two during a secret rotation. */
  secretsMax: 4,
  secretNameBytes: SECRET_NAME_BYTES,
  /** Names of retired secrets that a cluster remembers. The oldest is forgotten first. */
  secretsRetiredMax: SECRETS_RETIRED_MAX,
  secretRotationBytesMax:
    (SECRETS_RETIRED_MAX + 2) * (SECRET_NAME_BYTES + 1) + limits.peersMax * INTEGER_BYTES_MAX + 64,
  /** Names of features that a node may list, and the length of one. */
  featuresMax: 256,
  featureBytesMax: 64,
  sessionKeyBytes: 16,
  /** Documents that a cluster exports, imports or joins. Its other documents have no fixed limit. */
  documentsMax: DOCUMENTS_MAX,
  removedDocumentsMax: DOCUMENTS_MAX,
  /** The private keys and grants by which a node has a document, and a ticket for one. */
  documentKeysBytesMax: 8 * KIB,
  documentTicketBytesMax: 128 * KIB,
  documentPeersMax: 16,
  documentGrantsMax: 8,
  /** The number of tickets of one document that have neither expired nor been revoked. */
  documentTicketsMax: 10_000,
  /** Prefixes of one export, and of one filter of an import. */
  documentPrefixesMax: 32,
  documentPriorityMax: 1_000_000,
  /** Changes in one write to a document, and entries in one page of it. */
  documentChangesMax: 1_000,
  /** The longest time that a node waits for a change of a document, before it responds that there is none. */
  documentWaitMsMax: 60_000,
  /** Blobs in one page of a list. */
  listedBlobsMax: 1_000,
  /** The header of a stream of content, and an event of it without content. */
  blobRequestBytesMax: KIB,
  uploadIdBytes: 16,
  backupHeadBytesMax: KIB,
  /** A part of a backup with entries ends with the entry that reaches this length, or after this many entries. */
  backupPartBytes: 512 * KIB,
  backupPartEntriesMax: BACKUP_PART_ENTRIES_MAX,
  backupPartCellsMax: BACKUP_PART_ENTRIES_MAX * ENTRY_CELLS + ANSWER_CELLS,
  backupPartBytesMax: 4 * KIB * KIB,
  /** Removed nodes that the registry remembers. The node that was seen longest ago is forgotten first. */
  removedNodesMax: REMOVED_NODES_MAX,
  registeredNodesMax: limits.peersMax + REMOVED_NODES_MAX,
  releaseBytesMax: RELEASE_BYTES_MAX,
  /** Changes of leader that a node remembers. */
  leaderChangesMax: 32,
  nodeRegistryBytesMax: (limits.peersMax + REMOVED_NODES_MAX) * REGISTERED_NODE_BYTES_MAX + KIB,
  ticketAddressesMax: TICKET_ADDRESSES_MAX,
  /** Key prefixes of one client ticket. */
  ticketKeyPrefixesMax: TICKET_KEY_PREFIXES_MAX,
  ticketIdBytes: 16,
  /** Revoked tickets that have not expired yet. */
  revocationsMax: REVOCATIONS_MAX,
  revocationListBytesMax: REVOCATIONS_MAX * REVOCATION_BYTES_MAX + KIB,
  ticketTtlMsMax: 10 * 366 * 86_400_000,
  ticketBytesMax: TICKET_BYTES_MAX,
  /** Base32 has 5 bits per character. The kind of the ticket comes first. */
  ticketTextBytesMax: Math.ceil((TICKET_BYTES_MAX * 8) / 5) + 16,
} as const;

/**
 * Asserts that the limits are consistent with each other. Only a test calls it, so that it stays out of browser
 * bundles.
 */
export function assertLimitsFit(): void {
  assert(
    Math.max(limits.batchItemsMax, limits.transactionItemsMax) * ITEM_OVERHEAD_BYTES_MAX + 256 <=
      COMMAND_OVERHEAD_BYTES_MAX,
    "the heads of a full multi command or transaction fit a command",
  );
  assert(
    protocolLimits.leaseBatchMax * INTEGER_BYTES_MAX + 256 <= LOG_COMMAND_BYTES_MAX,
    "an action on the most leases fits a command",
  );
  assert(
    limits.leasesMax * INTEGER_BYTES_MAX + RESULT_OVERHEAD_BYTES_MAX <= COMMAND_RESULT_BYTES_MAX &&
      limits.leasesMax + RESULT_CELLS <= COMMAND_RESULT_CELLS_MAX,
    "a result that names every lease fits its bounds",
  );
  assert(
    limits.sqlResultWeightMax + ANSWER_CELLS <= protocolLimits.clientAnswerCellsMax &&
      limits.sqlResultBytesMax + RESULT_OVERHEAD_BYTES_MAX <= protocolLimits.clientAnswerBytesMax,
    "the largest result of a query fits an answer: its weight includes the head of each cell",
  );
  assert(
    limits.sqlTextBytesMax + 2 * limits.sqlParameterBytesMax + limits.sqlParametersMax * 16 + KIB <=
      protocolLimits.clientRequestBytesMax,
    "a query with the largest parameters fits a request",
  );
  assert(
    protocolLimits.backupPartBytes +
      limits.keyBytesMax +
      limits.valueBytesMax +
      BACKUP_PART_ENTRIES_MAX * ENTRY_OVERHEAD_BYTES_MAX <=
      protocolLimits.backupPartBytesMax,
    "a part of a backup that ends with the largest entry fits its bound",
  );
  assert(protocolLimits.revocationListBytesMax <= limits.valueBytesMax, "all revocations fit one value");
  assert(protocolLimits.nodeRegistryBytesMax <= limits.valueBytesMax, "the registry of nodes fits one value");
  assert(protocolLimits.leaseBatchMax <= limits.leasesMax, "a result may name every lease of an action");
  assert(
    limits.scanPageBytesMax +
      limits.scanLimitMax * ENTRY_OVERHEAD_BYTES_MAX +
      protocolLimits.continuationBytesMax +
      RESULT_OVERHEAD_BYTES_MAX <=
      protocolLimits.clientAnswerBytesMax,
    "the largest page fits an answer",
  );
  assert(
    limits.scanLimitMax * ENTRY_CELLS + ANSWER_CELLS <= protocolLimits.clientAnswerCellsMax,
    "the page of the most entries has no more cells than an answer",
  );
  assert(
    limits.scanLimitMax * 4 * INTEGER_BYTES_MAX + RESULT_OVERHEAD_BYTES_MAX <= protocolLimits.clientAnswerBytesMax,
    "a page of leases fits an answer; the keys of a lease take no more than a page of entries",
  );
  assert(
    limits.batchItemsMax * (limits.keyBytesMax + 3) + KIB <= protocolLimits.clientRequestBytesMax,
    "a read of the most keys fits a request",
  );
  assertTicketsAndMembersFit();
}

function assertTicketsAndMembersFit(): void {
  assert(
    TICKET_ADDRESSES_MAX * (limits.addressBytesMax + 3) +
      TICKET_KEY_PREFIXES_MAX * (limits.keyBytesMax + 3) +
      2 * KIB <=
      TICKET_BYTES_MAX,
    "a full ticket fits its bound",
  );
  assert(TICKET_BYTES_MAX + KIB <= protocolLimits.clientRequestBytesMax, "a hello with a full ticket fits a request");
  assert(TICKET_KEY_PREFIXES_MAX <= limits.logKeyPrefixesMax, "a subscription may name every prefix of its ticket");
  assert(TICKET_ADDRESSES_MAX <= limits.nodeAddressesMax, "a ticket has no more addresses than a node");
  assert(
    limits.peersMax * (limits.nodeAddressesMax * (limits.addressBytesMax + 3) + protocolLimits.peerIdBytesMax + 64) <=
      protocolLimits.clusterMessageBytesMax,
    "a full membership fits a message between nodes",
  );
}
