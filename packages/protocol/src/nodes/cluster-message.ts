/**
 * Messages between admitted nodes over `/aspen/cluster/1`, outside consensus: rows `[version, kind, ...fields]`. An answer
 * repeats the kind of its message. SPEC.md, section 6.
 */
import {
  assert,
  ERROR_CODES,
  limits,
  PEER_CONTACTS,
  type BlobCollection,
  type BlobVerification,
  type ClusterState,
  type ErrorCode,
  type Membership,
  type NodeId,
  type NodeRecord,
  type NodeSoftware,
  type PeerContact,
  type PeerId,
  type ValueBlob,
} from "@aspenjs/api";
import {
  DecodeError,
  decodeRow,
  encodeRow,
  type Row,
  type RowReader,
  nodeRecordToRow,
  readNodeRecord,
  membershipToRow,
} from "@aspenjs/codec";
import { blobCells, blobHashCell, readBlob, readBlobHash } from "../blobs/blob-cells.ts";
import {
  collectionCells,
  readCollection,
  readFeatures,
  readVerification,
  verificationCells,
} from "../blobs/blob-request.ts";
import { keyIdCell, readKeyId } from "../documents/document-cells.ts";
import { emptyMessage, type MessageCodec } from "../fields/message-codec.ts";
import { readAddresses, readClusterId, readPeerId } from "../fields/node-identity.ts";
import { enumCell, errorMessageCell, readEnum, readErrorMessage } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { ClusterSecret } from "../secrets/cluster-secret.ts";
import { encodeHex } from "../text/hex.ts";
import { ticketIdCell } from "../tickets/client-ticket.ts";
import { clusterStateRow, readClusterState, readLegalMembership } from "./cluster-state.ts";
import { readSoftware, softwareRow } from "./node-registry.ts";

/** To every founding member, before the cluster is formed. */
export interface PrepareInitMessage {
  readonly kind: "prepareInit";
  readonly clusterId: string;
  readonly membership: Membership;
}

/** To the leader, from a node that wants to join. */
export interface JoinAsLearnerMessage {
  readonly kind: "joinAsLearner";
  readonly node: NodeRecord;
}

export interface DescribeMessage {
  readonly kind: "describe";
}

/** To every connected member from time to time, to measure the difference between wall clocks. */
export interface CompareClocksMessage {
  readonly kind: "compareClocks";
}

/** By the wall clock of the answering node, in whole milliseconds since 1970. */
export interface ClockReading {
  readonly receivedAtMs: number;
  readonly answeredAtMs: number;
}

/** From the leader to a member, during a secret rotation: the member is to store these secrets. */
export interface HoldSecretsMessage {
  readonly kind: "holdSecrets";
  readonly secrets: readonly ClusterSecret[];
}

export interface HoldSecretsAnswer {
  /** `false` until the node has applied the entry that names these secrets. */
  readonly isHolding: boolean;
}

/** From a member to the leader, for the registry of nodes: on start, on new addresses, and before it stops. */
export interface ReportMessage {
  readonly kind: "report";
  readonly addresses: readonly string[];
  readonly software: NodeSoftware;
  readonly isStopping: boolean;
}

/** To one member from time to time: can it reach the sender at these addresses of the sender? */
export interface TryAddressesMessage {
  readonly kind: "tryAddresses";
  readonly addresses: readonly string[];
}

/**
 * To every member, before the leader begins something that nodes of earlier releases would not understand. They refuse this
 * message.
 */
export interface ListFeaturesMessage {
  readonly kind: "listFeatures";
}

/**
 * To a member that is to have a blob: it fetches the content from the sender or another member, and protects it from garbage
 * collection until the write that needs it has ended. Answered when the content is durable there.
 */
export interface KeepBlobMessage {
  readonly kind: "keepBlob";
  readonly blob: ValueBlob;
  /** The ticket under which a client has added the content. Writes under that ticket may name the blob. */
  readonly ticketId: string | undefined;
}

/** Has a member collect its garbage, as it does by itself from time to time. */
export interface CollectMemberBlobsMessage {
  readonly kind: "collectMemberBlobs";
  readonly isDryRun: boolean;
}

/** Has a member remove one blob, unless a key or a write needs it. */
export interface DeleteMemberBlobMessage {
  readonly kind: "deleteMemberBlob";
  readonly hash: string;
}

/** Asks a member how far it is with comparing its blobs with their hashes, and has it begin if it is to. */
export interface VerifyMemberBlobsMessage {
  readonly kind: "verifyMemberBlobs";
  readonly isStarting: boolean;
}

/** Asks a member whether this blob has arrived for an entry of the document whose key has this prefix. */
export interface HasDocumentContentMessage {
  readonly kind: "hasDocumentContent";
  readonly documentId: string;
  readonly hash: string;
  readonly prefix: string;
}

/** To the leader: start a comparison of the replicas' states. */
export interface RequestComparisonMessage {
  readonly kind: "requestComparison";
}

/** From the leader to every member, before it proposes the log entry at which they compute their checksums. */
export interface ExpectComparisonMessage {
  readonly kind: "expectComparison";
  readonly comparisonId: number;
}

/** From one member to another during a comparison. */
export interface GetChecksumMessage {
  readonly kind: "getChecksum";
  readonly comparisonId: number;
}

/** `pending`: ask again. `absent`: the member takes no part. `damaged`: it knows that its state is wrong. */
export type ChecksumAnswer =
  | { readonly kind: "pending" | "absent" | "damaged" }
  | { readonly kind: "computed"; readonly index: number; readonly checksum: string };

const CHECKSUM_ANSWERS = ["pending", "absent", "damaged", "computed"] as const;
const CHECKSUM_BYTES_MAX = 256;

export type PrepareInitAnswer =
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly code: ErrorCode; readonly reason: string };

export interface NodeDescription {
  readonly nodeId: NodeId;
  readonly peerId: PeerId;
  readonly addresses: readonly string[];
  readonly isInitialized: boolean;
  /** `undefined` until the node belongs to a cluster. */
  readonly clusterId: string | undefined;
}

interface MessageByKind {
  readonly prepareInit: PrepareInitMessage;
  readonly joinAsLearner: JoinAsLearnerMessage;
  readonly describe: DescribeMessage;
  readonly compareClocks: CompareClocksMessage;
  readonly holdSecrets: HoldSecretsMessage;
  readonly report: ReportMessage;
  readonly tryAddresses: TryAddressesMessage;
  readonly listFeatures: ListFeaturesMessage;
  readonly keepBlob: KeepBlobMessage;
  readonly collectMemberBlobs: CollectMemberBlobsMessage;
  readonly deleteMemberBlob: DeleteMemberBlobMessage;
  readonly verifyMemberBlobs: VerifyMemberBlobsMessage;
  readonly requestComparison: RequestComparisonMessage;
  readonly expectComparison: ExpectComparisonMessage;
  readonly getChecksum: GetChecksumMessage;
  readonly hasDocumentContent: HasDocumentContentMessage;
}

interface AnswerByKind {
  readonly prepareInit: PrepareInitAnswer;
  readonly joinAsLearner: ClusterState;
  readonly describe: NodeDescription;
  readonly compareClocks: ClockReading;
  readonly holdSecrets: HoldSecretsAnswer;
  /** The answer has no fields. */
  readonly report: undefined;
  /** The result for each address, in their order. */
  readonly tryAddresses: readonly PeerContact[];
  /** Names of what the node understands. Later releases know more. */
  readonly listFeatures: readonly string[];
  /** The answer has no fields. */
  readonly keepBlob: undefined;
  readonly collectMemberBlobs: Omit<BlobCollection, "nodeId">;
  /** Whether the member had it. */
  readonly deleteMemberBlob: boolean;
  readonly verifyMemberBlobs: BlobVerification;
  /** The answer has no fields. */
  readonly requestComparison: undefined;
  /** Whether the member takes part. It does not while it is busy with an earlier comparison. */
  readonly expectComparison: boolean;
  readonly getChecksum: ChecksumAnswer;
  readonly hasDocumentContent: boolean;
}

export type ClusterMessageKind = keyof MessageByKind;
export type ClusterMessage = MessageByKind[ClusterMessageKind];
export type ClusterMessageAnswerOf<Message extends ClusterMessage> = AnswerByKind[Message["kind"]];

const VERSION = 1;
/** Positions are numbers on the wire: add new kinds at the end. */
export const CLUSTER_MESSAGE_KINDS = [
  "prepareInit",
  "joinAsLearner",
  "describe",
  "compareClocks",
  "holdSecrets",
  "report",
  "tryAddresses",
  "listFeatures",
  "keepBlob",
  "collectMemberBlobs",
  "deleteMemberBlob",
  "verifyMemberBlobs",
  "requestComparison",
  "expectComparison",
  "getChecksum",
  "hasDocumentContent",
] as const satisfies readonly ClusterMessageKind[];
const ACCEPTED = 0;
const REFUSED = 1;

export function encodeClusterMessage(message: ClusterMessage): Uint8Array {
  return encoded(message.kind, messageCells(message.kind, message));
}

/** @throws DecodeError on anything that `encodeClusterMessage` does not write */
export function decodeClusterMessage(bytes: Uint8Array): ClusterMessage {
  const { row, kind } = open(bytes);
  const message = MESSAGE_CODECS[kind].read(row);
  row.end();
  return message;
}

export function encodeClusterMessageAnswer<Kind extends ClusterMessageKind>(
  kind: Kind,
  answer: AnswerByKind[Kind],
): Uint8Array {
  const codec: MessageCodec<AnswerByKind[Kind]> = ANSWER_CODECS[kind];
  return encoded(kind, codec.cells(answer));
}

/** The answer to a message of this kind. @throws DecodeError on anything that the encoder does not write */
export function decodeClusterMessageAnswer<Kind extends ClusterMessageKind>(
  kind: Kind,
  bytes: Uint8Array,
): AnswerByKind[Kind] {
  const { row, kind: answered } = open(bytes);
  if (answered !== kind) throw new DecodeError(`an answer to ${answered}, not to ${kind}`);
  const codec: MessageCodec<AnswerByKind[Kind]> = ANSWER_CODECS[kind];
  const answer = codec.read(row);
  row.end();
  return answer;
}

const MESSAGE_CODECS: { readonly [Kind in ClusterMessageKind]: MessageCodec<MessageByKind[Kind]> } = {
  prepareInit: {
    cells: ({ clusterId, membership }) => [clusterId, membershipToRow(membership)],
    read: (row) => ({
      kind: "prepareInit",
      clusterId: readClusterId(row),
      membership: readLegalMembership(row.row("membership")),
    }),
  },
  joinAsLearner: {
    cells: ({ node }) => [nodeRecordToRow(node)],
    read: (row) => ({ kind: "joinAsLearner", node: readNodeRecord(row.row("node")) }),
  },
  describe: emptyMessage({ kind: "describe" }),
  compareClocks: emptyMessage({ kind: "compareClocks" }),
  holdSecrets: {
    cells: ({ secrets }) => [secrets.map((secret) => secret.bytes())],
    read: (row) => ({ kind: "holdSecrets", secrets: row.list("secrets", protocolLimits.secretsMax, readSecret) }),
  },
  report: {
    cells: ({ addresses, software, isStopping }) => [addresses, softwareRow(software), isStopping],
    read: (row) => ({
      kind: "report",
      addresses: readAddresses(row),
      software: readSoftware(row.row("software")),
      isStopping: row.boolean("isStopping"),
    }),
  },
  tryAddresses: {
    cells: ({ addresses }) => [addresses],
    read: (row) => ({ kind: "tryAddresses", addresses: readAddresses(row) }),
  },
  listFeatures: emptyMessage({ kind: "listFeatures" }),
  keepBlob: {
    cells: ({ blob, ticketId }) => {
      return [...blobCells(blob), ticketId === undefined ? null : ticketIdCell(ticketId), blob.format === "sequence"];
    },
    read: (row) => {
      const blob = readBlob(row);
      const ticketId = row.optional((cells) => encodeHex(cells.fixedBytes("ticketId", protocolLimits.ticketIdBytes)));
      return { kind: "keepBlob", blob: row.boolean("isSequence") ? { ...blob, format: "sequence" } : blob, ticketId };
    },
  },
  collectMemberBlobs: {
    cells: ({ isDryRun }) => [isDryRun],
    read: (row) => ({ kind: "collectMemberBlobs", isDryRun: row.boolean("isDryRun") }),
  },
  deleteMemberBlob: {
    cells: ({ hash }) => [blobHashCell(hash)],
    read: (row) => ({ kind: "deleteMemberBlob", hash: readBlobHash(row) }),
  },
  verifyMemberBlobs: {
    cells: ({ isStarting }) => [isStarting],
    read: (row) => ({ kind: "verifyMemberBlobs", isStarting: row.boolean("isStarting") }),
  },
  hasDocumentContent: {
    cells: ({ documentId, hash, prefix }) => [keyIdCell(documentId), blobHashCell(hash), prefix],
    read: (row) => ({
      kind: "hasDocumentContent",
      documentId: readKeyId(row, "documentId"),
      hash: readBlobHash(row),
      prefix: row.text("prefix", limits.keyBytesMax),
    }),
  },
  requestComparison: emptyMessage({ kind: "requestComparison" }),
  expectComparison: {
    cells: ({ comparisonId }) => [comparisonId],
    read: (row) => ({ kind: "expectComparison", comparisonId: row.integer("comparisonId") }),
  },
  getChecksum: {
    cells: ({ comparisonId }) => [comparisonId],
    read: (row) => ({ kind: "getChecksum", comparisonId: row.integer("comparisonId") }),
  },
};

const ANSWER_CODECS: { readonly [Kind in ClusterMessageKind]: MessageCodec<AnswerByKind[Kind]> } = {
  prepareInit: {
    cells: (answer) =>
      answer.kind === "accepted" ? [ACCEPTED] : [REFUSED, answer.code, errorMessageCell(answer.reason)],
    read: readPrepareInitAnswer,
  },
  joinAsLearner: {
    cells: (state) => [clusterStateRow(state)],
    read: (row) => readClusterState(row.row("state")),
  },
  describe: {
    cells: ({ nodeId, peerId, addresses, isInitialized, clusterId }) => [
      nodeId,
      peerId,
      addresses,
      isInitialized,
      clusterId ?? null,
    ],
    read: (row) => ({
      nodeId: row.integer("nodeId", 1),
      peerId: readPeerId(row),
      addresses: readAddresses(row),
      isInitialized: row.boolean("isInitialized"),
      clusterId: row.optional((cells) => readClusterId(cells)),
    }),
  },
  compareClocks: {
    cells: ({ receivedAtMs, answeredAtMs }) => [receivedAtMs, answeredAtMs],
    read: (row) => ({ receivedAtMs: row.integer("receivedAtMs"), answeredAtMs: row.integer("answeredAtMs") }),
  },
  holdSecrets: {
    cells: ({ isHolding }) => [isHolding],
    read: (row) => ({ isHolding: row.boolean("isHolding") }),
  },
  report: emptyMessage(undefined),
  tryAddresses: {
    cells: (contacts) => [contacts.map((contact) => enumCell(PEER_CONTACTS, contact))],
    read: (row) => row.list("contacts", limits.nodeAddressesMax, (items) => readEnum(items, "contact", PEER_CONTACTS)),
  },
  listFeatures: {
    cells: (features) => [features],
    read: readFeatures,
  },
  keepBlob: emptyMessage(undefined),
  collectMemberBlobs: { cells: collectionCells, read: readCollection },
  deleteMemberBlob: { cells: (isDeleted) => [isDeleted], read: (row) => row.boolean("isDeleted") },
  verifyMemberBlobs: { cells: verificationCells, read: readVerification },
  hasDocumentContent: { cells: (hasContent) => [hasContent], read: (row) => row.boolean("hasContent") },
  requestComparison: emptyMessage(undefined),
  expectComparison: { cells: (isTakingPart) => [isTakingPart], read: (row) => row.boolean("isTakingPart") },
  getChecksum: {
    cells: (answer) => (answer.kind === "computed" ? [answer.kind, answer.index, answer.checksum] : [answer.kind]),
    read: readChecksumAnswer,
  },
};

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

function messageCells<Kind extends ClusterMessageKind>(kind: Kind, message: MessageByKind[Kind]): Row {
  const codec: MessageCodec<MessageByKind[Kind]> = MESSAGE_CODECS[kind];
  return codec.cells(message);
}

function readPrepareInitAnswer(row: RowReader): PrepareInitAnswer {
  if (row.integer("outcome", ACCEPTED, REFUSED) === ACCEPTED) return { kind: "accepted" };
  return {
    kind: "refused",
    code: row.word("code", ERROR_CODES),
    reason: readErrorMessage(row),
  };
}

function encoded(kind: ClusterMessageKind, cells: Row): Uint8Array {
  const bytes = encodeRow([VERSION, enumCell(CLUSTER_MESSAGE_KINDS, kind), ...cells]);
  assert(bytes.byteLength <= protocolLimits.clusterMessageBytesMax, "an encoded message fits its bound");
  return bytes;
}

function open(bytes: Uint8Array): { readonly row: RowReader; readonly kind: ClusterMessageKind } {
  const row = decodeRow(bytes, protocolLimits.clusterMessageBytesMax);
  row.integer("version", VERSION, VERSION);
  return { row, kind: readEnum(row, "kind", CLUSTER_MESSAGE_KINDS) };
}
