/**
 * The requests that admitted nodes send each other outside consensus. `cluster-message.ts` encodes them. See SPEC.md,
 * section 6.
 */
import { DecodeError, type Row, type RowReader } from "@aspenjs/codec";
import { membershipToRow } from "@aspenjs/codec/internal";
import { limits } from "@aspenjs/kv";
import { PEER_CONTACTS } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import type { ErrorCode } from "@aspenjs/runtime";
import { ERROR_CODES } from "@aspenjs/runtime/internal";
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
import { markable, markableMessage } from "./learner-mark.ts";
import { ADDRESSES, CLUSTER_ID, CLUSTER_STATE, FEATURES, NODE_RECORD } from "./node-fields.ts";
import { readSoftware, softwareRow } from "./node-registry.ts";
import { HOST_NAME } from "./node-summary.ts";

export type PrepareInitAnswer =
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly code: ErrorCode; readonly reason: string };

/**
 * A member's response when it is asked for the checksum of its state. `pending`: the checksum is not ready, so ask
 * again. `absent`: the member takes no part in this comparison. `damaged`: it already knows that its state is wrong.
 */
export type ChecksumAnswer =
  | { readonly kind: "pending" | "absent" | "damaged" }
  | { readonly kind: "computed"; readonly index: number; readonly checksum: string };

export interface KeepBlobMessage {
  readonly kind: "keepBlob";
  readonly blob: ValueBlob;
  /** The ticket with which a client uploaded the content. Writes made with that ticket may refer to the blob. */
  readonly ticketId: string | undefined;
}

const CHECKSUM_ANSWERS = ["pending", "absent", "damaged", "computed"] as const;
const CHECKSUM_BYTES_MAX = 256;
/**
 * The most digests in one response. Document ids are spread evenly over 4,096 prefixes, which is enough for ten million
 * documents.
 */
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
  // A node sends this to every initial member before it forms the cluster. Each accepts or rejects the membership.
  {
    request: markableMessage(
      message("prepareInit", {
        clusterId: CLUSTER_ID,
        membership: nested(membershipToRow, readLegalMembership),
      }),
    ),
    answer: PREPARE_INIT_ANSWER,
    tag: 0,
  },
  // A node that wants to join sends this to any member, which passes it on to the leader.
  { request: message("joinAsLearner", { node: NODE_RECORD }), answer: CLUSTER_STATE, tag: 1 },
  {
    request: message("describe"),
    answer: markable(
      fields({
        nodeId: ID,
        peerId: plain(readPeerId),
        addresses: ADDRESSES,
        isInitialized: BOOLEAN,
        /** `undefined` until the node belongs to a cluster. */
        clusterId: optional(CLUSTER_ID),
      }),
    ),
    tag: 2,
  },
  // A node sends this to every connected member from time to time, to measure the difference between wall clocks. The
  // response has the member's clock, in whole milliseconds since 1970.
  { request: message("compareClocks"), answer: fields({ receivedAtMs: NUMBER, answeredAtMs: NUMBER }), tag: 3 },
  // During a secret rotation, the leader asks each member to store these secrets. `isHolding` is `false` until the
  // member has applied the log entry that names them.
  {
    request: message("holdSecrets", { secrets: list(protocolLimits.secretsMax, SECRET) }),
    answer: fields({ isHolding: BOOLEAN }),
    tag: 4,
  },
  // A member reports itself to the leader for the node registry: when it starts, gets new addresses, or is about to
  // stop.
  {
    request: message("report", {
      addresses: ADDRESSES,
      software: nested(softwareRow, readSoftware),
      isStopping: BOOLEAN,
    }),
    answer: NOTHING,
    tag: 5,
  },
  // A node periodically asks one member to dial it at these addresses. The response has one result for each address, in
  // order.
  {
    request: message("tryAddresses", { addresses: ADDRESSES }),
    answer: list(limits.nodeAddressesMax, enumeration(PEER_CONTACTS)),
    tag: 6,
  },
  // Asks a member for its features, such as the write levels that it supports.
  { request: message("listFeatures"), answer: FEATURES, tag: 7 },
  // Asks a member to store a replica of a blob. The member fetches the content from the sender or another member, and
  // protects it from garbage collection until the write that needs it has ended. It responds when the content is
  // durable.
  { request: KEEP_BLOB, answer: NOTHING, tag: 8 },
  // Asks a member to remove its unused blobs now, as it also does by itself from time to time.
  { request: message("collectMemberBlobs", { isDryRun: BOOLEAN }), answer: fields(COLLECTION), tag: 9 },
  // Asks a member to remove one blob, unless a key or a write needs it. The response says whether it had the blob.
  { request: message("deleteMemberBlob", { hash: BLOB_HASH }), answer: BOOLEAN, tag: 10 },
  // Asks a member for its progress in checking its blobs against their hashes. `isStarting` starts such a check.
  { request: message("verifyMemberBlobs", { isStarting: BOOLEAN }), answer: fields(VERIFICATION), tag: 11 },
  // Asks the leader to start a comparison of the checksums of all replicas' states.
  { request: message("requestComparison"), answer: NOTHING, tag: 12 },
  // The leader sends this to every member before it proposes the log entry at which they compute checksums of their
  // states. The response says whether it takes part. It declines while it is busy with an earlier comparison.
  { request: message("expectComparison", { comparisonId: NUMBER }), answer: BOOLEAN, tag: 13 },
  // Asks another member for the checksum of its state during a comparison of replicas.
  { request: message("getChecksum", { comparisonId: NUMBER }), answer: CHECKSUM_ANSWER, tag: 14 },
  // Asks a member whether it has received this blob as the content of a document entry whose key has this prefix.
  {
    request: message("hasDocumentContent", { documentId: KEY_ID, hash: BLOB_HASH, prefix: PREFIX }),
    answer: BOOLEAN,
    tag: 15,
  },
  // An instance that was configured with a list of members announces itself to any member, which passes this on to the
  // leader. The leader adds the node if it is not a member yet. The response says what the node must wait for before it
  // is ready or may leave.
  {
    request: markableMessage(
      message("announceCopy", {
        node: NODE_RECORD,
        /** `empty` means that the node has no log, and `fetching` that it still lacks large values or documents. */
        phase: enumeration(["empty", "fetching", "complete", "leaving"] as const),
        /** The number of voters that the announcing node is configured to want. */
        voters: optional(ID),
        /** The members that the node did not find through its configured addresses, although every address answered. */
        unlisted: NODE_IDS,
        /** Whether the node started with an empty directory and is not ready yet. */
        isNew: BOOLEAN,
      }),
    ),
    answer: optional(cell((reason: string) => errorMessageCell(reason), readErrorMessage)),
    tag: 16,
  },
  // Asks a member to fetch the large values and documents that it must store if these nodes are the voters. It responds
  // when it has them.
  { request: message("fetchContent", { voters: NODE_IDS }), answer: NOTHING, tag: 17 },
  // Asks a new node whether its configured list of members consists of exactly these addresses.
  { request: message("hasOnlyName", { addresses: ADDRESSES }), answer: BOOLEAN, tag: 18 },
  // Asks a member for digests of its replicas of documents, grouped by the next longer prefixes of the documents' ids.
  {
    request: message("digestDocuments", { prefix: ID_PREFIX }),
    answer: list(DIGESTS_MAX, record({ prefix: ID_PREFIX, digest: KEY_ID })),
    tag: 20,
  },
  // A closing node sends this to each member repeatedly until it stops. The response says whether it is closing too.
  { request: message("announceClosing"), answer: BOOLEAN, tag: 21 },
  // Asks a node that has the same secret but is not a member which cluster it belongs to. `foundingId` is `undefined`
  // until that cluster has an id. A permanent learner marks its response only if it has a log.
  {
    request: message("describeFounding"),
    answer: markable(fields({ node: NODE_RECORD, foundingId: optional(text(64)), hasLeader: BOOLEAN })),
    tag: 22,
  },
  // Asks the leader for its log time. A member sends it without leases before its first read in a term. Below write
  // level 7, the leader first ends those of the leases that belong to keys whose time to live has passed.
  { request: message("endOverdue", { leaseIds: list(protocolLimits.leaseBatchMax, ID) }), answer: NUMBER, tag: 23 },
  // Asks a member for the name of its host, so that operators still see that name while the member is down.
  // It also shows that the member is not too old, because the oldest supported release has added it.
  { request: message("getHostName"), answer: optional(HOST_NAME), tag: 24 },
  // Asks the leader to commit a log time of `lastMs`, or that of its clock if it is earlier, unless its clock is before
  // `firstMs`. It responds with the time of its clock at the request, when it has applied that.
  { request: message("advanceLogTime", { firstMs: NUMBER, lastMs: NUMBER }), answer: NUMBER, tag: 25 },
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
