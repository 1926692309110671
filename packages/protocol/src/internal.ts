// For the other packages of Aspen. Any release may change or remove these names.
export {
  decodeAdmissionAnswer,
  decodeAdmissionRequest,
  encodeAdmissionAnswer,
  encodeAdmissionRequest,
  type AdmissionAnswer,
  type AdmissionRequest,
  type AdmittedNode,
} from "./admission/admission-message.ts";
export { AdmissionChallenges } from "./admission/admission-challenges.ts";
export { admissionProof, isAdmissionProof } from "./admission/admission-proof.ts";
export {
  decodeBackupEntries,
  decodeBackupLeases,
  encodeBackupBlob,
  encodeBackupDocument,
  encodeBackupEntries,
  encodeBackupLeases,
  encodeLeaseParts,
  KEYS_WITHOUT_BACKUP,
} from "./backup/backup-contents.ts";
export { decodeBackupHead, encodeBackupHead } from "./backup/backup-head.ts";
export {
  amendLedger,
  BACKUP_LEDGER_KEY,
  decodeBackupLedger,
  encodeBackupLedger,
  type BackupLedger,
  type LedgerBackup,
} from "./backup/backup-ledger.ts";
export { decodeBackupOmissions, encodeBackupOmissions } from "./backup/backup-omissions.ts";
export { BackupParts, BackupWriter } from "./backup/backup-parts.ts";
export {
  CHANGE_CURSOR_KEY,
  changeCursorOf,
  decodeRestoreNote,
  encodeChangeCursor,
  encodeRestoreNote,
  RESTORE_NOTE_KEY,
  type ChangeCursor,
  type ChangePosition,
  type RestoreNote,
} from "./backup/change-cursor.ts";
export {
  CHAIN_HASH_BYTES,
  changeFileBytes,
  encodeRevision,
  isInChangeFiles,
  readChangeFile,
  type ChangeFileItem,
  type EncodedRevision,
  type RevisionTime,
  type StoredRevision,
} from "./backup/change-file.ts";
export { BACKUP_STREAM, BACKUP_WORKING, decodeBackupStreamEvent, encodeBackupBytes } from "./backup/backup-stream.ts";
export { LARGE_VALUES } from "./blobs/blob-operations.ts";
export {
  BLOB_STREAMS,
  decodeBlobStreamEvent,
  decodeBlobStreamRequest,
  encodeBlobStreamEvent,
  encodeBlobStreamRequest,
  markSliceEvent,
  SLICE_EVENT_HEAD_BYTES,
  type BlobStreamRequest,
  type ReadBlobStream,
  type WriteBlobStream,
} from "./blobs/blob-stream.ts";
export {
  decodeLargeValueMembers,
  encodeLargeValueMembers,
  LARGE_VALUE_MEMBERS_KEY,
} from "./blobs/large-value-members.ts";
export { commandResultRow, readCommandResult } from "./command-results/command-result.ts";
export {
  CLIENT_FEATURES,
  clientTooOldError,
  DEADLINES_FEATURE,
  DEADLINES_VERSION,
  isTooOld,
  memberTooOldError,
  NODE_FEATURE,
  nodeTooOldError,
  UPGRADE_CLIENT,
  UPGRADE_NODES,
} from "./operations/oldest-peer.ts";
export { isUnknownRequest, mustDecodeRequest } from "./operations/unknown-request.ts";
export {
  decodeDocumentCatalog,
  DOCUMENT_CATALOG_KEY,
  DOCUMENT_ID_PREFIX,
  DOCUMENT_ROW_PREFIX,
  documentEntries,
  documentsIn,
  encodeDocumentCatalog,
  type CatalogedDocument,
  type DocumentCatalog,
} from "./documents/document-catalog.ts";
export type { DocumentPosition } from "./documents/document-fields.ts";
export { decodeKeyOrigin, encodeKeyOrigin, keyOriginKey } from "./documents/key-origin.ts";
export { entryLength, writeEntry } from "./fields/entry-list.ts";
export { keyValueEntryRow, readKeyValueEntry } from "./fields/key-value-entry.ts";
export { SIGNATURE_BYTES, verifierOf } from "./keys/signing-key.ts";
export { COMMAND_RESULT_BYTES_MAX, COMMAND_RESULT_CELLS_MAX, LOG_COMMAND_BYTES_MAX } from "./limits.ts";
export {
  decodeLogCommand,
  encodeLogCommand,
  logCommandActionBytes,
  logCommandCells,
  stampLogCommand,
  writeRequestCells,
} from "./log-commands/log-command.ts";
export {
  decodeClusterMessage,
  decodeClusterMessageAnswer,
  encodeClusterMessage,
  encodeClusterMessageAnswer,
  type ClusterMessage,
  type ClusterMessageAnswerOf,
  type JoinAsLearnerMessage,
  type NodeDescription,
  type PrepareInitMessage,
  type ReportMessage,
} from "./nodes/cluster-message.ts";
export { CLOCK_RECORD_KEY, decodeClockRecord, encodeClockRecord, type ClockRecord } from "./nodes/clock-record.ts";
export { decodeRoster, encodeRoster, FOUNDING_ID_KEY, ROSTER_KEY, type Roster } from "./nodes/roster.ts";
export { decodeNodeRegistry, encodeNodeRegistry, NODE_REGISTRY_KEY, type NodeRegistry } from "./nodes/node-registry.ts";
export type { KeepBlobMessage, PrepareInitAnswer } from "./nodes/peer-exchanges.ts";
export {
  documentOperationOf,
  operationOf,
  REQUEST_KINDS,
  type OperationGroup,
  type RequestByKind,
  type RequestKindOf,
} from "./operations/operation-table.ts";
export type { KeyScope, Permission, Repeatability, Routing } from "./operations/operation.ts";
export type {
  BlobPage,
  ChangeDocumentRequest,
  ClusterRequest,
  CreateDocumentRequest,
  DocumentNews,
  DocumentPage,
  DocumentRequest,
  FollowDocumentRequest,
  GetLeaseStatusRequest,
  GetMultiKeysRequest,
  FeaturesAnswer,
  HelloAnswer,
  IssueTicketRequest,
  ListBlobsRequest,
  ListLeaseStatusesRequest,
  RevokeTicketRequest,
  ScanDocumentRequest,
  ScanKeysRequest,
  ShareDocumentRequest,
  SqlQueryCallRequest,
} from "./operations/request-types.ts";
export type { ProtocolId } from "./protocol-ids.ts";
export { leaderHintOf, notLeaderError } from "./requests/leader-hint.ts";
export { WITNESSED_READS, type GetKeyRequest, type TermAnswer } from "./requests/read-operations.ts";
export { READ_ONLY_REASON, type BackupDescription, type BackupRequestStatus } from "./backup/backup-operations.ts";
export { BACKUP_TASKS, OTHER_CLUSTER_TASK } from "./requests/state-details.ts";
export { deniesMembership, notMemberError, removedNodeError } from "./requests/removed-node.ts";
export type { WriteAnswer, WriteRequest } from "./requests/write-operations.ts";
export { SECRET_ADVICE, secretOf } from "./secrets/secret-option.ts";
export {
  decodeSecretRotation,
  encodeSecretRotation,
  ROTATION_STEPS,
  SECRET_ROTATION_KEY,
  type RotateSecretRequest,
  type RotationStep,
} from "./secrets/secret-rotation.ts";
export { FrameAssembly, joinFrames } from "./streams/frames.ts";
export {
  decodeLogStreamEvent,
  decodeLogStreamRequest,
  encodeLogStreamEvent,
  encodeLogStreamRequest,
  LOG_STREAM,
  type LogProgress,
  type LogStreamEvent,
  type LogStreamRequest,
} from "./streams/log-stream.ts";
export {
  decodeWatchStreamEvent,
  decodeWatchStreamRequest,
  encodeWatchStreamEvent,
  encodeWatchStreamRequest,
  keyChangeBytes,
  WATCH_STREAM,
  type OpenWatch,
  type WatchEnded,
  type WatchStreamEvent,
  type WatchStreamRequest,
} from "./streams/watch-stream.ts";
export { allows, readSignedTicket } from "./tickets/client-ticket.ts";
export { decodeDocumentIssuers, documentIssuersKey, encodeDocumentIssuers } from "./tickets/document-issuers.ts";
export { decodeLeaseOwner, encodeLeaseOwner, leaseOwnerKey } from "./tickets/lease-owner.ts";
export {
  decodeRevocations,
  encodeRevocations,
  REVOCATION_CHECKPOINT_KEY,
  REVOCATIONS_KEY,
  type Revocation,
} from "./tickets/revocation-list.ts";
export { decodeSessionKey, encodeSessionKey, SESSION_KEY_KEY } from "./tickets/session-key.ts";
export { assertEndsInSeparator, ticketPrefixesOf } from "./tickets/ticket-prefixes.ts";
export {
  claimsOf,
  foundingFeatures,
  foundingIdOfFeatures,
  proveClaims,
  ticketProof,
  withRelayToken,
} from "./tickets/ticket-proof.ts";
export { isOfOtherCluster } from "./tickets/ticket-text.ts";
export {
  discoveryOptionsOf,
  discoverySourcesOf,
  settingWithoutDht,
  type DiscoverySettings,
} from "./text/discovery-settings.ts";
export { nodeOptionShapes, readOption, withIp6 } from "./text/node-options.ts";
export { parseNodeAddress, parseListenAddress, shortAddress } from "./text/address.ts";
export {
  DATA_DIRECTORY_DEFAULT,
  findDefaultTicket,
  plainTicket,
  TICKET_FILE_BYTES_MAX,
  TICKET_FILE_NAME,
  type FoundTicket,
} from "./tickets/ticket-places.ts";
export {
  commandsOfEntry,
  decodeBatchItems,
  decodeLogBatch,
  encodeLogBatch,
  isLogBatch,
  type BatchItem,
  type BatchPart,
} from "./log-commands/log-batch.ts";
export { actionBytesIn } from "./log-commands/log-command.ts";
export { encodeWriteCall, writeCells } from "./requests/client-request.ts";
export { PIPELINED_WRITES, WRITE_BATCH_MAX } from "./limits.ts";
export { WRITE_BATCHES, type BatchedAnswer } from "./requests/write-operations.ts";
export { backupLimits, backupOptionsShape, looksLikeUrl } from "./text/backup-options.ts";
export { clusterIdOf } from "./secrets/cluster-id.ts";
export { ticketError } from "./tickets/ticket-text.ts";
export { verifyClientTicket } from "./tickets/ticket-check.ts";
export { TICKET_ACCESSES } from "./tickets/client-ticket.ts";
