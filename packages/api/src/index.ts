/**
 * The interfaces of Aspen: commands, reads, cluster calls, errors, limits, and the ports that backends implement.
 * Nothing here does I/O.
 * @packageDocumentation
 */
export type { CallOptions } from "./call-options.ts";
export type { KeyValueStore } from "./key-value-store.ts";
export type {
  GetStreamRequest,
  LargeValueStore,
  PutStreamRequest,
  PutStreamResult,
  TransferOptions,
  ValueSource,
  ValueStream,
} from "./blobs/large-value-store.ts";
export {
  BLOB_STATES,
  type BlobCollection,
  type BlobVerification,
  type MemberBlobVerification,
  type BlobCopy,
  type BlobState,
  type StoredBlob,
  type StoredBlobStatus,
} from "./blobs/stored-blob.ts";
export {
  DOCUMENT_ACCESSES,
  type DocumentAccess,
  type DocumentChange,
  type DocumentDeletion,
  type DocumentGrant,
  type DocumentImport,
  type DocumentSettings,
  type DocumentSettingsChange,
  type DocumentStatus,
  type DocumentSynchronization,
  type DocumentValue,
  type DocumentWrite,
  type KeyOrigin,
  type KeyTransfer,
} from "./documents/cluster-document.ts";
export { limits } from "./limits.ts";

export type { KeyRange } from "./entries/key-range.ts";
export type { KeyValueEntry, KeyValuePair, Revision } from "./entries/key-value-entry.ts";
export { decodeValueBlob } from "./blobs/blob-reference.ts";
export type { ValueBlob } from "./blobs/value-blob.ts";
export { compareKeys, SYSTEM_KEY_PREFIX } from "./entries/key.ts";

export {
  COMPARE_OPERATORS,
  NUMBER_TARGETS,
  type Compare,
  type CompareOperator,
  type NumberCompare,
  type NumberTarget,
  type OperationResult,
  type RangeCompare,
  type TransactionCommand,
  type TransactionOperation,
  type TransactionResult,
  type ValueCompare,
} from "./writes/transaction.ts";
export type {
  AddResult,
  AddStep,
  AppendResult,
  AppendStep,
  MoveResult,
  MoveStep,
} from "./writes/coordination-steps.ts";
export type {
  CompareAndDeleteCommand,
  CompareAndSwapCommand,
  CompareResult,
  DeleteCommand,
  DeleteMultiCommand,
  DeleteRangeCommand,
  DeleteResult,
  Expected,
  LeaseGrantCommand,
  LeaseGrantResult,
  LeaseRevokeCommand,
  LeaseRevokeResult,
  SetCommand,
  SetMultiCommand,
  SetMultiResult,
  SetResult,
  WriteCommand,
  WriteResult,
  WriteResultOf,
} from "./writes/write-command.ts";
export type { CheckedCommand, RefusedFields } from "./writes/refused-fields.ts";
export { WRITE_REFUSALS, type WriteRefusal } from "./writes/write-refusal.ts";

export type { GetLeaseRequest, GetLeaseResult, ListLeasesRequest, ListLeasesResult } from "./reads/lease-read.ts";
export {
  READ_CONSISTENCIES,
  READ_FALLBACKS,
  type GetMultiRequest,
  type GetMultiResult,
  type GetRequest,
  type GetResult,
  type ReadConsistency,
  type ReadFallback,
  type ReadLabel,
  type ReadOptions,
  type ScanPage,
  type ScanQuery,
  type ScanRequest,
  type ScanResult,
} from "./reads/read.ts";

export type { LeaseBinding, LeaseId, LeaseStatus } from "./leases/lease.ts";

export type { KeyChange, RevisionChanges, Watch, WatchBatch, WatchFilter, WatchRequest } from "./watches/watch.ts";

export type { EntryPayload, LogEntry, StoredMembership } from "./log/log-entry.ts";
export { compareLogIds, isSameLogId, LOG_ID_ZERO, type LogId, type LogIndex, type Term } from "./log/log-id.ts";
export type {
  BlankRecord,
  CommandRecord,
  LeaseAction,
  LogAction,
  LoggedWrite,
  LogRecord,
  MembershipRecord,
} from "./log/log-record.ts";
export type { LogBatch, LogSubscription, LogSubscriptionRequest, ReplicatedLog } from "./log/log-subscription.ts";

export type { SqlCell, SqlParameter, SqlQueryRequest, SqlQueryResult, SqlStore, SqlTable } from "./sql/sql-query.ts";

export { membershipOf } from "./membership/membership-change.ts";
export {
  findNodeRecord,
  isJoint,
  isMember,
  isVoter,
  memberIds,
  MEMBERSHIP_EMPTY,
  type Membership,
} from "./membership/membership.ts";
export type { NodeId, NodeRecord, PeerId } from "./membership/node-record.ts";

export type {
  AddLearnerOptions,
  ChangeMembershipOptions,
  ClusterController,
  PromoteLearnerOptions,
} from "./cluster/cluster-controller.ts";
export {
  NODE_ROLES,
  type ClusterState,
  type LatencySummary,
  type LeaderInfo,
  type NodeMetrics,
  type NodeRole,
  type PeerMetrics,
} from "./cluster/cluster-state.ts";
export {
  CLOCK_STANDINGS,
  type ClockStanding,
  type NodeObservation,
  type NodeSpace,
  type OwnReach,
  type PeerClock,
  type PeerObservation,
} from "./cluster/node-observation.ts";
export type { LeaderChange, NodeActivity } from "./cluster/node-activity.ts";
export type { BackupStatus, BlobRepairs, StateCheck, StateDetails } from "./cluster/state-check.ts";
export { PEER_CONTACTS, type PeerContact } from "./cluster/peer-contact.ts";
export {
  REGISTERED_STATUSES,
  type NodeSoftware,
  type RegisteredNode,
  type RegisteredStatus,
} from "./cluster/registered-node.ts";

export { STORAGE_DONE, type StorageFault, type StorageOutcome } from "./errors/storage-fault.ts";

export type {
  ChangePage,
  CommandResult,
  KeyValueStateMachine,
  LeaseKeys,
  StoredLease,
} from "./ports/key-value-state-machine.ts";
export {
  HARD_STATE_ZERO,
  type HardState,
  type LogReadOutcome,
  type LogState,
  type LogStore,
  type LogVerifyOutcome,
  type LogWriteBatch,
} from "./ports/log-store.ts";
export type { BackupDestination, DestinationFile } from "./ports/backup-destination.ts";
export type { FoundPeer, PeerDiscovery } from "./ports/peer-discovery.ts";
export type {
  SnapshotContents,
  SnapshotInstallOutcome,
  SnapshotMeta,
  SnapshotReader,
  SnapshotReadOutcome,
  SnapshotSink,
  SnapshotSource,
} from "./ports/snapshot.ts";
export type { SqlReader, SqlReading, SqlReadResult } from "./ports/sql-reader.ts";
export type {
  AppliedState,
  ApplyOutcome,
  FlushOutcome,
  StateMachine,
  TakeSnapshotOutcome,
} from "./ports/state-machine.ts";
export type {
  IncomingRequest,
  PeerAddress,
  PeerEvent,
  PeerGate,
  ProtocolHandlers,
  RequestOptions,
  SendOutcome,
  Transport,
  TransportStream,
} from "./ports/transport.ts";

export { AspenError, AssertionFailure, ERROR_CODES, isRetryable } from "@aspenjs/runtime";
export { SILENT_LOGGER } from "@aspenjs/runtime";
export type { AspenErrorOptions, CancelTimer, Clock, ErrorCode, ErrorDetails } from "@aspenjs/runtime";
export type { LogFields, Logger, LogLevel, Random } from "@aspenjs/runtime";
export type { RepeatableSource, TermRun } from "@aspenjs/runtime";
export * from "./deprecated.ts";
