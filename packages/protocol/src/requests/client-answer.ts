/**
 * Answers to clients over `/aspen/client/1`: rows `[version, kind, ...fields]`. The kind is that of the request, so that an
 * answer to another request is refused instead of misread. Errors are not answers: the transport carries an `AspenError`
 * with its code, `retryable` and details.
 */
import {
  assert,
  type ClusterState,
  type CommandResult,
  type LeaderInfo,
  type LeaseStatus,
  type LogId,
  type NodeActivity,
  type NodeId,
  type NodeMetrics,
  type NodeObservation,
  type NodeRecord,
  type RegisteredNode,
  type StateCheck,
} from "@aspenjs/api";
import {
  DecodeError,
  decodeRow,
  encodeRow,
  logIdToRow,
  nodeRecordToRow,
  readLogId,
  type Row,
  type RowReader,
} from "@aspenjs/codec";
import { BLOB_ANSWER_CODECS, type BlobAnswerByKind } from "../blobs/blob-request.ts";
import { commandResultRow, readCommandResult } from "../command-results/command-result.ts";
import { DOCUMENT_ANSWER_CODECS, type DocumentAnswerByKind } from "../documents/document-answer.ts";
import { leaseStatusRow, readLeaseStatus } from "../fields/lease.ts";
import type { MessageCodec } from "../fields/message-codec.ts";
import { readAddresses, readClusterId, readNodeRecords } from "../fields/node-identity.ts";
import { enumCell, errorMessageCell, integerCell, readEnum, readErrorMessage } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import { clusterStateRow, readClusterState } from "../nodes/cluster-state.ts";
import { nodeActivityRow, readNodeActivity } from "../nodes/node-activity.ts";
import { nodeMetricsRow, readNodeMetrics } from "../nodes/node-metrics.ts";
import { nodeObservationRow, readNodeObservation } from "../nodes/node-observation.ts";
import { readRegisteredNodes, registeredNodesCell } from "../nodes/node-registry.ts";
import {
  readSecretRotationStatus,
  secretRotationStatusCells,
  type SecretRotationStatus,
} from "../secrets/secret-rotation.ts";
import type { ClientRequest } from "./client-request.ts";
import { decodePlainSetAnswer, encodePlainSetAnswer } from "./plain-set-answer.ts";
import { READ_ANSWER_CODECS, type ReadAnswerByKind } from "./read-answer.ts";
import { REQUEST_KINDS, type RequestKind } from "./request-kind.ts";
import { STATE_DETAILS_CODEC, type StateDetailsAnswer } from "./state-details.ts";
import { WITNESS_ANSWER_CODECS, type WitnessAnswerByKind } from "./witnessed-read.ts";

/** The node that answers, and the other nodes that the client may ask. */
export interface HelloAnswer {
  /** `undefined` until the node belongs to a cluster. */
  readonly clusterId: string | undefined;
  readonly nodeId: NodeId;
  readonly leader: NodeId | undefined;
  /** All members that the node knows. Empty before `init`. */
  readonly nodes: readonly NodeRecord[];
}

interface AnswerByKind extends BlobAnswerByKind, DocumentAnswerByKind, ReadAnswerByKind, WitnessAnswerByKind {
  readonly hello: HelloAnswer;
  readonly write: CommandResult;
  /** The id of the new session. */
  readonly openSession: number;
  readonly closeSession: CommandResult;
  readonly init: ClusterState;
  readonly addLearner: ClusterState;
  readonly promoteLearner: ClusterState;
  readonly changeMembership: ClusterState;
  readonly removeNode: ClusterState;
  /** The new leader. */
  readonly transferLeadership: NodeId;
  readonly currentState: ClusterState;
  readonly getMetrics: NodeMetrics;
  readonly triggerSnapshot: LogId;
  readonly getLeader: LeaderInfo | undefined;
  /** The text of the ticket. */
  readonly issueTicket: string;
  readonly joinTicket: string;
  readonly keepLeaseAlive: LeaseStatus;
  /** The number of revoked tickets that have not expired. */
  readonly revokeTicket: number;
  readonly observe: NodeObservation;
  readonly rotateSecret: SecretRotationStatus;
  readonly listNodes: readonly RegisteredNode[];
  readonly activity: NodeActivity;
  readonly checkState: StateCheck;
  readonly checkStateDetails: StateDetailsAnswer;
}

export type AnswerOfKind<Kind extends RequestKind> = AnswerByKind[Kind];
export type AnswerOf<Request extends ClientRequest> = AnswerByKind[Request["kind"]];

const VERSION = 1;

export function encodeClientAnswer<Kind extends RequestKind>(kind: Kind, answer: AnswerOfKind<Kind>): Uint8Array {
  const plain = kind === "write" ? encodePlainSetAnswer(answer as CommandResult) : undefined;
  return plain ?? encodeAnyAnswer(kind, answer);
}

function encodeAnyAnswer<Kind extends RequestKind>(kind: Kind, answer: AnswerOfKind<Kind>): Uint8Array {
  const codec: MessageCodec<AnswerOfKind<Kind>> = CODECS[kind];
  const bytes = encodeRow([VERSION, enumCell(REQUEST_KINDS, kind), ...codec.cells(answer)]);
  assert(bytes.byteLength <= protocolLimits.clientAnswerBytesMax, "an encoded answer fits its bound");
  return bytes;
}

/** The answer to a request of this kind. @throws DecodeError on anything that `encodeClientAnswer` does not write */
export function decodeClientAnswer<Kind extends RequestKind>(kind: Kind, bytes: Uint8Array): AnswerOfKind<Kind> {
  const plain = kind === "write" ? decodePlainSetAnswer(bytes) : undefined;
  return (plain as AnswerOfKind<Kind> | undefined) ?? decodeAnyAnswer(kind, bytes);
}

function decodeAnyAnswer<Kind extends RequestKind>(kind: Kind, bytes: Uint8Array): AnswerOfKind<Kind> {
  const row = decodeRow(bytes, protocolLimits.clientAnswerBytesMax, protocolLimits.clientAnswerCellsMax);
  row.integer("version", VERSION, VERSION);
  const answered = readEnum(row, "kind", REQUEST_KINDS);
  if (answered !== kind) throw new DecodeError(`an answer to ${answered}, not to ${kind}`);
  const codec: MessageCodec<AnswerOfKind<Kind>> = CODECS[kind];
  const answer = codec.read(row);
  row.end();
  return answer;
}

const CLUSTER_STATE: MessageCodec<ClusterState> = {
  cells: (state) => [clusterStateRow(state)],
  read: (row) => readClusterState(row.row("state")),
};

const COMMAND_RESULT: MessageCodec<CommandResult> = {
  cells: (result) => [commandResultRow(result)],
  read: (row) => readCommandResult(row.row("result")),
};

const TICKET_TEXT: MessageCodec<string> = {
  cells: (text) => [text],
  read: (row) => row.text("ticket", protocolLimits.ticketTextBytesMax),
};

const CODECS: { readonly [Kind in RequestKind]: MessageCodec<AnswerByKind[Kind]> } = {
  ...BLOB_ANSWER_CODECS,
  ...DOCUMENT_ANSWER_CODECS,
  ...READ_ANSWER_CODECS,
  ...WITNESS_ANSWER_CODECS,
  hello: { cells: helloCells, read: readHello },
  write: COMMAND_RESULT,
  openSession: { cells: (sessionId) => [sessionId], read: (row) => row.integer("sessionId", 1) },
  closeSession: COMMAND_RESULT,
  init: CLUSTER_STATE,
  addLearner: CLUSTER_STATE,
  promoteLearner: CLUSTER_STATE,
  changeMembership: CLUSTER_STATE,
  removeNode: CLUSTER_STATE,
  transferLeadership: { cells: (nodeId) => [nodeId], read: (row) => row.integer("nodeId", 1) },
  currentState: CLUSTER_STATE,
  getMetrics: {
    cells: (metrics) => [nodeMetricsRow(metrics)],
    read: (row) => readNodeMetrics(row.row("metrics")),
  },
  observe: {
    cells: (observation) => [nodeObservationRow(observation)],
    read: (row) => readNodeObservation(row.row("observation")),
  },
  triggerSnapshot: { cells: (logId) => [logIdToRow(logId)], read: (row) => readLogId(row.row("logId")) },
  getLeader: {
    cells: (leader) => [leader === undefined ? null : leaderInfoRow(leader)],
    read: (row) => row.optional((cells) => readLeaderInfo(cells.row("leader"))),
  },
  issueTicket: TICKET_TEXT,
  joinTicket: TICKET_TEXT,
  keepLeaseAlive: {
    cells: (status) => [leaseStatusRow(status)],
    read: (row) => readLeaseStatus(row.row("lease")),
  },
  revokeTicket: {
    cells: (count) => [integerCell("a count of tickets", count, 1, protocolLimits.revocationsMax)],
    read: (row) => row.integer("count", 1, protocolLimits.revocationsMax),
  },
  rotateSecret: { cells: secretRotationStatusCells, read: readSecretRotationStatus },
  checkState: {
    cells: ({ nodeId, damage, damagedBlobs, repairedBlobs }) => [
      nodeId,
      damage === undefined ? null : errorMessageCell(damage),
      damagedBlobs,
      repairedBlobs,
    ],
    read: (row) => ({
      nodeId: row.integer("nodeId", 1),
      damage: row.optional(readErrorMessage),
      damagedBlobs: row.integer("damagedBlobs"),
      repairedBlobs: row.integer("repairedBlobs"),
    }),
  },
  checkStateDetails: STATE_DETAILS_CODEC,
  listNodes: { cells: (nodes) => [registeredNodesCell(nodes)], read: readRegisteredNodes },
  activity: {
    cells: (activity) => [nodeActivityRow(activity)],
    read: (row) => readNodeActivity(row.row("activity")),
  },
};

function helloCells(hello: HelloAnswer): Row {
  return [hello.clusterId ?? null, hello.nodeId, hello.leader ?? null, hello.nodes.map(nodeRecordToRow)];
}

function readHello(row: RowReader): HelloAnswer {
  return {
    clusterId: row.optional((cells) => readClusterId(cells)),
    nodeId: row.integer("nodeId", 1),
    leader: row.optional((cells) => cells.integer("leader", 1)),
    nodes: readNodeRecords(row, "nodes"),
  };
}

function leaderInfoRow(leader: LeaderInfo): Row {
  return [leader.nodeId, leader.addresses];
}

/** Reads the row to its end. @throws DecodeError */
function readLeaderInfo(row: RowReader): LeaderInfo {
  const leader = { nodeId: row.integer("nodeId", 1), addresses: readAddresses(row) };
  row.end();
  return leader;
}
