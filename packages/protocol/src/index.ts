/**
 * Encoders and decoders for everything that several packages store or send: log commands, requests of clients, messages
 * between nodes, tickets and the cluster secret. Nothing here does I/O.
 * @packageDocumentation
 */
export { admissionProof, isAdmissionProof } from "./admission/admission-proof.ts";
export {
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  encodeAdmissionRequest,
} from "./admission/admission-message.ts";
export {
  decodeBackupEntries,
  encodeBackupBlob,
  encodeBackupDocument,
  encodeBackupEntries,
  encodeBackupLeases,
  KEYS_WITHOUT_BACKUP,
} from "./backup/backup-contents.ts";
export { decodeBackupHead, encodeBackupHead } from "./backup/backup-head.ts";
export { BackupParts, BackupWriter } from "./backup/backup-parts.ts";
export { decodeBackupOmissions, encodeBackupOmissions, type BackupOmissions } from "./backup/backup-omissions.ts";
export { decodeBackupStreamEvent, encodeBackupBytes, BACKUP_STREAM, BACKUP_WORKING } from "./backup/backup-stream.ts";
export { readBackup } from "./backup/read-backup.ts";
export { LARGE_VALUES } from "./blobs/blob-operations.ts";
export {
  decodeLargeValueMembers,
  encodeLargeValueMembers,
  LARGE_VALUE_MEMBERS_KEY,
} from "./blobs/large-value-members.ts";
export {
  BLOB_STREAMS,
  decodeBlobStreamEvent,
  decodeBlobStreamRequest,
  encodeBlobStreamEvent,
  encodeBlobStreamRequest,
  markSliceEvent,
  SLICE_EVENT_HEAD_BYTES,
} from "./blobs/blob-stream.ts";
export {
  commandResultRow,
  decodeCommandResult,
  encodeCommandResult,
  readCommandResult,
} from "./command-results/command-result.ts";
export { readWriteResult, writeResultRow } from "./command-results/write-result.ts";
export { decodeDocumentCatalog, DOCUMENT_CATALOG_KEY, encodeDocumentCatalog } from "./documents/document-catalog.ts";
export { decodeDocumentIssuers, documentIssuersKey, encodeDocumentIssuers } from "./tickets/document-issuers.ts";
export { decodeKeyOrigin, encodeKeyOrigin, keyOriginKey } from "./documents/key-origin.ts";
export { keyValueEntryRow, readKeyValueEntry } from "./fields/key-value-entry.ts";
export { COMMAND_RESULT_BYTES_MAX, COMMAND_RESULT_CELLS_MAX, LOG_COMMAND_BYTES_MAX, protocolLimits } from "./limits.ts";
export { SIGNATURE_BYTES, SigningKey, verifierOf } from "./keys/signing-key.ts";
export {
  decodeLogCommand,
  encodeLogCommand,
  logCommandActionBytes,
  logCommandCells,
  stampLogCommand,
  writeRequestCells,
} from "./log-commands/log-command.ts";
export { readWriteCommand, writeCommandRow } from "./log-commands/write-command.ts";
export {
  decodeClusterMessage,
  decodeClusterMessageAnswer,
  encodeClusterMessage,
  encodeClusterMessageAnswer,
} from "./nodes/cluster-message.ts";
export { decodeNodeRegistry, encodeNodeRegistry, NODE_REGISTRY_KEY } from "./nodes/node-registry.ts";
export { documentOperationOf, operationOf, REQUEST_KINDS } from "./operations/operation-table.ts";
export { PROTOCOL_IDS } from "./protocol-ids.ts";
export { decodeClientAnswer, encodeClientAnswer } from "./requests/client-answer.ts";
export { decodeClientCall, encodeClientCall } from "./requests/client-request.ts";
export { leaderHintOf, notLeaderError } from "./requests/leader-hint.ts";
export { deniesMembership, notMemberError, removedNodeError } from "./requests/removed-node.ts";
export { WITNESSED_READS } from "./requests/read-operations.ts";
export { clusterIdOf } from "./secrets/cluster-id.ts";
export { ClusterSecret } from "./secrets/cluster-secret.ts";
export {
  decodeSecretRotation,
  encodeSecretRotation,
  ROTATION_STEPS,
  SECRET_ROTATION_KEY,
} from "./secrets/secret-rotation.ts";
export { FrameAssembly, joinFrames } from "./streams/frames.ts";
export {
  decodeLogStreamEvent,
  decodeLogStreamRequest,
  encodeLogStreamEvent,
  encodeLogStreamRequest,
  LOG_STREAM,
} from "./streams/log-stream.ts";
export {
  decodeWatchStreamEvent,
  decodeWatchStreamRequest,
  encodeWatchStreamEvent,
  encodeWatchStreamRequest,
  keyChangeBytes,
  keyChangeRow,
  readKeyChange,
  WATCH_STREAM,
} from "./streams/watch-stream.ts";
export {
  allows,
  clientTicketBytes,
  decodeClientTicket,
  encodeClientTicket,
  TICKET_ACCESSES,
} from "./tickets/client-ticket.ts";
export { decodeJoinTicket, encodeJoinTicket } from "./tickets/join-ticket.ts";
export { decodeLeaseOwner, encodeLeaseOwner, leaseOwnerKey } from "./tickets/lease-owner.ts";
export { decodeSessionKey, encodeSessionKey, SESSION_KEY_KEY } from "./tickets/session-key.ts";
export { decodeRevocations, encodeRevocations, REVOCATIONS_KEY } from "./tickets/revocation-list.ts";
export { isExpired, verifyClientTicket } from "./tickets/ticket-check.ts";
export { isOfOtherCluster, ticketError, ticketKindOf } from "./tickets/ticket-text.ts";

export type { BackupDocument, BackupLease } from "./backup/backup-contents.ts";
export type { BackupContents, BackupHead } from "./backup/backup-head.ts";
export type { BackupPart } from "./backup/backup-parts.ts";
export type { BackupItem } from "./backup/read-backup.ts";
export type { AdmissionRole, AdmissionTranscript } from "./admission/admission-proof.ts";
export type { AdmissionAnswer, AdmissionRequest, AdmittedNode } from "./admission/admission-message.ts";
export type { BlobStreamEvent, BlobStreamRequest, ReadBlobStream, WriteBlobStream } from "./blobs/blob-stream.ts";
export type { CatalogedDocument, DocumentCatalog } from "./documents/document-catalog.ts";
export type { LogCommand } from "./log-commands/log-command.ts";
export type { LeaseAction, LogAction } from "@aspenjs/api";
export type { SessionReference } from "./log-commands/session-reference.ts";
export type {
  ClusterMessage,
  ClusterMessageAnswerOf,
  ClusterMessageKind,
  DescribeMessage,
  HoldSecretsAnswer,
  HoldSecretsMessage,
  JoinAsLearnerMessage,
  NodeDescription,
  PrepareInitMessage,
  ReportMessage,
  TryAddressesMessage,
} from "./nodes/cluster-message.ts";
export type { NodeRegistry } from "./nodes/node-registry.ts";
export type { ProtocolId } from "./protocol-ids.ts";
export type { DocumentPosition } from "./documents/document-fields.ts";
export type { KeepBlobMessage, PrepareInitAnswer } from "./nodes/peer-exchanges.ts";
export type { KeyScope, Permission, Repeatability, Routing } from "./operations/operation.ts";
export type {
  AnswerOf,
  AnswerOfKind,
  ClientRequest,
  OperationGroup,
  RequestByKind,
  RequestKind,
  RequestKindOf,
} from "./operations/operation-table.ts";
export type {
  ActivityRequest,
  AddLearnerRequest,
  BlobPage,
  BlobStatusRequest,
  ChangeDocumentRequest,
  ChangeMembershipRequest,
  CheckStateRequest,
  CloseSessionRequest,
  ClusterRequest,
  CollectBlobsRequest,
  CreateDocumentRequest,
  CurrentStateRequest,
  DeleteBlobRequest,
  DocumentNews,
  DocumentPage,
  DocumentRequest,
  DocumentRequestByKind,
  ExchangeFeaturesRequest,
  FeaturesAnswer,
  FollowDocumentRequest,
  GetLeaderRequest,
  GetLeaseStatusRequest,
  GetMetricsRequest,
  GetMultiKeysRequest,
  HelloAnswer,
  HelloRequest,
  InitRequest,
  IssueTicketRequest,
  JoinTicketRequest,
  KeepLeaseAliveRequest,
  ListBlobsRequest,
  ListLeaseStatusesRequest,
  ListNodesRequest,
  ObserveRequest,
  OpenSessionRequest,
  PromoteLearnerRequest,
  RemoveNodeRequest,
  RevokeTicketRequest,
  ScanDocumentRequest,
  ScanKeysRequest,
  ShareDocumentRequest,
  SqlQueryCallRequest,
  TransferLeadershipRequest,
  TriggerSnapshotRequest,
  VerifyBlobsRequest,
  WriteDocumentRequest,
} from "./operations/request-types.ts";
export type { ClientCall } from "./requests/client-request.ts";
export type { GetKeyRequest, GetWitnessedAnswer, GetWitnessedRequest, TermAnswer } from "./requests/read-operations.ts";
export type { WriteRequest } from "./requests/write-operations.ts";
export type {
  OpenRotation,
  RotateSecretRequest,
  RotationStep,
  SecretRotation,
  SecretRotationStatus,
  SettledSecret,
} from "./secrets/secret-rotation.ts";
export type {
  LogEnded,
  LogOpened,
  LogProgress,
  LogRecordEvent,
  LogStreamEvent,
  LogStreamRequest,
} from "./streams/log-stream.ts";
export type {
  CloseWatch,
  OpenWatch,
  WatchChanges,
  WatchEnded,
  WatchOpened,
  WatchProgress,
  WatchStreamEvent,
  WatchStreamRequest,
} from "./streams/watch-stream.ts";
export type { ClientTicket, TicketAccess } from "./tickets/client-ticket.ts";
export type { JoinTicket } from "./tickets/join-ticket.ts";
export type { Revocation } from "./tickets/revocation-list.ts";
export type { TicketCheck } from "./tickets/ticket-check.ts";
export type { TicketBytesOutcome, TicketKind, TicketOutcome, TicketRefusal } from "./tickets/ticket-text.ts";

// Former names, still valid.
export {
  decodeLogStreamEvent as decodeLogTell,
  decodeLogStreamRequest as decodeLogAsk,
  encodeLogStreamEvent as encodeLogTell,
  encodeLogStreamRequest as encodeLogAsk,
} from "./streams/log-stream.ts";
export {
  decodeWatchStreamEvent as decodeWatchTell,
  decodeWatchStreamRequest as decodeWatchAsk,
  encodeWatchStreamEvent as encodeWatchTell,
  encodeWatchStreamRequest as encodeWatchAsk,
} from "./streams/watch-stream.ts";
export type { ClusterRequest as ClusterCall } from "./operations/request-types.ts";
export type {
  LogRecordEvent as LogTold,
  LogStreamEvent as LogTell,
  LogStreamRequest as LogAsk,
} from "./streams/log-stream.ts";
export type { WatchStreamEvent as WatchTell, WatchStreamRequest as WatchAsk } from "./streams/watch-stream.ts";
