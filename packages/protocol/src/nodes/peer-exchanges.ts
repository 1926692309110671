/** What admitted nodes ask of each other outside consensus. `cluster-message.ts` encodes it. SPEC.md, section 6. */
import { ERROR_CODES, limits, PEER_CONTACTS, type ErrorCode, type ValueBlob } from "@aspenjs/api";
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { membershipToRow } from "@aspenjs/codec/internal";
import { blobCells, readBlob } from "../blobs/blob-cells.ts";
import { BLOB_HASH, COLLECTION, VERIFICATION } from "../blobs/blob-operations.ts";
import { KEY_ID, PREFIX } from "../documents/document-fields.ts";
import { readPeerId } from "../fields/node-identity.ts";
import { errorMessageCell, readErrorMessage } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import {
  BOOLEAN,
  cell,
  enumeration,
  fields,
  ID,
  list,
  message,
  nested,
  NOTHING,
  NUMBER,
  optional,
  plain,
  record,
  text,
  type Field,
  type Message,
} from "../operations/field.ts";
import { ClusterSecret } from "../secrets/cluster-secret.ts";
import { TICKET_ID } from "../tickets/ticket-operations.ts";
import { readLegalMembership } from "./cluster-state.ts";
import { ADDRESSES, CLUSTER_ID, CLUSTER_STATE, FEATURES, NODE_RECORD } from "./node-fields.ts";
import { readSoftware, softwareRow } from "./node-registry.ts";

export type PrepareInitAnswer =
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly code: ErrorCode; readonly reason: string };

/** `pending`: ask again. `absent`: the member takes no part. `damaged`: it knows that its state is wrong. */
export type ChecksumAnswer =
  | { readonly kind: "pending" | "absent" | "damaged" }
  | { readonly kind: "computed"; readonly index: number; readonly checksum: string };

export interface KeepBlobMessage {
  readonly kind: "keepBlob";
  readonly blob: ValueBlob;
  /** The ticket under which a client has added the content. Writes under that ticket may name the blob. */
  readonly ticketId: string | undefined;
}

const CHECKSUM_ANSWERS = ["pending", "absent", "damaged", "computed"] as const;
const CHECKSUM_BYTES_MAX = 256;
/** Ids are spread evenly over 4,096 prefixes, so this is enough for ten million documents. */
const DIGESTS_MAX = 4_096;
const ACCEPTED = 0;
const REFUSED = 1;

const SECRET = cell((secret: ClusterSecret) => secret.bytes(), readSecret);
const ID_PREFIX = text(64);
const NODE_IDS = list(limits.peersMax, ID);
const ADDED_BY = optional(TICKET_ID);
const PREPARE_INIT_ANSWER: Field<PrepareInitAnswer> = { cells: prepareInitAnswerCells, read: readPrepareInitAnswer };
const CHECKSUM_ANSWER: Field<ChecksumAnswer> = { cells: checksumAnswerCells, read: readChecksumAnswer };

const KEEP_BLOB: Message<KeepBlobMessage> = {
  kind: "keepBlob",
  cells: ({ blob, ticketId }) => [...blobCells(blob), ...ADDED_BY.cells(ticketId), blob.format === "sequence"],
  read: (row) => {
    const blob = readBlob(row);
    const ticketId = ADDED_BY.read(row, "ticketId");
    return { kind: "keepBlob", blob: row.boolean("isSequence") ? { ...blob, format: "sequence" } : blob, ticketId };
  },
};

export const PEER_EXCHANGES = [
  // To every founding member, before the cluster is formed.
  {
    request: message("prepareInit", {
      clusterId: CLUSTER_ID,
      membership: nested(membershipToRow, readLegalMembership),
    }),
    answer: PREPARE_INIT_ANSWER,
    tag: 0,
  },
  // From a node that wants to join to any member, which passes it on to the leader.
  { request: message("joinAsLearner", { node: NODE_RECORD }), answer: CLUSTER_STATE, tag: 1 },
  {
    request: message("describe"),
    answer: fields({
      nodeId: ID,
      peerId: plain(readPeerId),
      addresses: ADDRESSES,
      isInitialized: BOOLEAN,
      /** `undefined` until the node belongs to a cluster. */
      clusterId: optional(CLUSTER_ID),
    }),
    tag: 2,
  },
  // To every connected member from time to time, to measure the difference between wall clocks. The answer has the
  // member's clock, in whole milliseconds since 1970.
  { request: message("compareClocks"), answer: fields({ receivedAtMs: NUMBER, answeredAtMs: NUMBER }), tag: 3 },
  // From the leader to a member, during a secret rotation: the member is to store these secrets. `isHolding` is `false`
  // until it has applied the entry that names them.
  {
    request: message("holdSecrets", { secrets: list(protocolLimits.secretsMax, SECRET) }),
    answer: fields({ isHolding: BOOLEAN }),
    tag: 4,
  },
  // From a member to the leader, for the registry of nodes: on start, on new addresses, and before it stops.
  {
    request: message("report", {
      addresses: ADDRESSES,
      software: nested(softwareRow, readSoftware),
      isStopping: BOOLEAN,
    }),
    answer: NOTHING,
    tag: 5,
  },
  // To one member from time to time: can it reach the sender at these addresses? It answers for each, in their order.
  {
    request: message("tryAddresses", { addresses: ADDRESSES }),
    answer: list(limits.nodeAddressesMax, enumeration(PEER_CONTACTS)),
    tag: 6,
  },
  // To every member, before the leader begins something that nodes of earlier releases would not understand. They refuse
  // this message.
  { request: message("listFeatures"), answer: FEATURES, tag: 7 },
  // To a member that is to have a blob: it fetches the content from the sender or another member, and protects it from
  // garbage collection until the write that needs it has ended. Answered when the content is durable there.
  { request: KEEP_BLOB, answer: NOTHING, tag: 8 },
  // Has a member collect its garbage, as it does by itself from time to time.
  { request: message("collectMemberBlobs", { isDryRun: BOOLEAN }), answer: fields(COLLECTION), tag: 9 },
  // Has a member remove one blob, unless a key or a write needs it. It answers whether it had the blob.
  { request: message("deleteMemberBlob", { hash: BLOB_HASH }), answer: BOOLEAN, tag: 10 },
  // Asks a member how far it is with comparing its blobs with their hashes. With `isStarting` it begins to.
  { request: message("verifyMemberBlobs", { isStarting: BOOLEAN }), answer: fields(VERIFICATION), tag: 11 },
  // To the leader: start a comparison of the replicas' states.
  { request: message("requestComparison"), answer: NOTHING, tag: 12 },
  // From the leader to every member, before it proposes the log entry at which they compute their checksums. A member
  // answers whether it takes part. It does not while it is busy with an earlier comparison.
  { request: message("expectComparison", { comparisonId: NUMBER }), answer: BOOLEAN, tag: 13 },
  // From one member to another during a comparison.
  { request: message("getChecksum", { comparisonId: NUMBER }), answer: CHECKSUM_ANSWER, tag: 14 },
  // Asks a member whether this blob has arrived for an entry of the document whose key has this prefix.
  {
    request: message("hasDocumentContent", { documentId: KEY_ID, hash: BLOB_HASH, prefix: PREFIX }),
    answer: BOOLEAN,
    tag: 15,
  },
  // From a node with a list of members to any member, which passes it on to the leader. The leader adds the node if it
  // is no member, and answers what it has to wait for before it is ready, or may leave.
  {
    request: message("announceCopy", {
      node: NODE_RECORD,
      /** `empty`: it has no log. `fetching`: it lacks content. */
      phase: enumeration(["empty", "fetching", "complete", "leaving"] as const),
      /** Its setting. */
      voters: optional(ID),
      /** The members that its list does not lead to, although every address answers. */
      unlisted: NODE_IDS,
      /** It has started with an empty directory, and is not ready yet. */
      isNew: BOOLEAN,
    }),
    answer: optional(cell((reason: string) => errorMessageCell(reason), readErrorMessage)),
    tag: 16,
  },
  // Answered when the member has the large values and documents that it must store with these voters.
  { request: message("fetchContent", { voters: NODE_IDS }), answer: NOTHING, tag: 17 },
  // Asks a new node whether its list of members consists of this name.
  { request: message("hasOnlyName", { addresses: ADDRESSES }), answer: BOOLEAN, tag: 18 },
  // To the leader, before a member's first read in a term. Answered when the leader has deleted the keys that have expired.
  { request: message("awaitLeader"), answer: NOTHING, tag: 19 },
  // Asks a member for the digests of its copies of documents, one level below this beginning of their ids.
  {
    request: message("digestDocuments", { prefix: ID_PREFIX }),
    answer: list(DIGESTS_MAX, record({ prefix: ID_PREFIX, digest: KEY_ID })),
    tag: 20,
  },
  // From a node that closes to each member, again and again until it stops. The member answers whether it closes too.
  { request: message("announceClosing"), answer: BOOLEAN, tag: 21 },
  // To a node that has the secret and is not a member. `foundingId` is `undefined` until its cluster has one.
  {
    request: message("describeFounding"),
    answer: fields({ node: NODE_RECORD, foundingId: optional(text(64)), hasLeader: BOOLEAN }),
    tag: 22,
  },
] as const;

function checksumAnswerCells(answer: ChecksumAnswer): Row {
  return answer.kind === "computed" ? [answer.kind, answer.index, answer.checksum] : [answer.kind];
}

function readChecksumAnswer(row: RowReader): ChecksumAnswer {
  const kind = row.word("kind", CHECKSUM_ANSWERS);
  if (kind !== "computed") return { kind };
  return { kind, index: row.integer("index"), checksum: row.text("checksum", CHECKSUM_BYTES_MAX) };
}

function readSecret(items: RowReader): ClusterSecret {
  const bytes = items.bytes("secret", protocolLimits.secretBytesMax);
  if (bytes.byteLength < protocolLimits.secretBytesMin) throw new DecodeError("a secret is too short");
  return ClusterSecret.fromBytes(bytes);
}

function prepareInitAnswerCells(answer: PrepareInitAnswer): Row {
  return answer.kind === "accepted" ? [ACCEPTED] : [REFUSED, answer.code, errorMessageCell(answer.reason)];
}

function readPrepareInitAnswer(row: RowReader): PrepareInitAnswer {
  if (row.integer("outcome", ACCEPTED, REFUSED) === ACCEPTED) return { kind: "accepted" };
  return { kind: "refused", code: row.word("code", ERROR_CODES), reason: readErrorMessage(row) };
}
