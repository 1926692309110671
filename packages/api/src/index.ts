/**
 * Re-exports the names that have moved to `@aspenjs/kv`, `@aspenjs/ports` and `@aspenjs/runtime`.
 * @packageDocumentation
 */
export type { CallOptions } from "@aspenjs/kv";
export type { KeyValueStore } from "@aspenjs/kv";
export type {
  GetStreamRequest,
  LargeValueStore,
  PutStreamRequest,
  PutStreamResult,
  TransferOptions,
  ValueSource,
  ValueStream,
} from "@aspenjs/kv";
export {
  BLOB_STATES,
  type BlobCollection,
  type BlobVerification,
  type MemberBlobVerification,
  type BlobCopy,
  type BlobState,
  type StoredBlob,
  type StoredBlobStatus,
} from "@aspenjs/kv";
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
} from "@aspenjs/kv";
export { limits } from "@aspenjs/kv";

export type { KeyRange } from "@aspenjs/kv";
export type { KeyValueEntry, KeyValuePair, Revision } from "@aspenjs/kv";
export { decodeValueBlob } from "@aspenjs/kv";
export type { ValueBlob } from "@aspenjs/ports";
export { compareKeys, SYSTEM_KEY_PREFIX } from "@aspenjs/kv";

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
} from "@aspenjs/kv";
export type { AddResult, AddStep, AppendResult, AppendStep, MoveResult, MoveStep } from "@aspenjs/kv";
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
} from "@aspenjs/kv";
export type { CheckedCommand, RefusedFields } from "@aspenjs/kv";
export { WRITE_REFUSALS, type WriteRefusal } from "@aspenjs/kv";

export type { GetLeaseRequest, GetLeaseResult, ListLeasesRequest, ListLeasesResult } from "@aspenjs/kv";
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
} from "@aspenjs/kv";

export type { LeaseBinding, LeaseId, LeaseStatus } from "@aspenjs/kv";

export type { KeyChange, RevisionChanges, Watch, WatchBatch, WatchFilter, WatchRequest } from "@aspenjs/kv";

export type { EntryPayload, LogEntry, StoredMembership } from "@aspenjs/ports";
export { compareLogIds, isSameLogId, LOG_ID_ZERO, type LogId, type LogIndex, type Term } from "@aspenjs/ports";
export type {
  BlankRecord,
  CommandRecord,
  LeaseAction,
  LogAction,
  LoggedWrite,
  LogRecord,
  MembershipRecord,
} from "@aspenjs/kv";
export type { LogBatch, LogSubscription, LogSubscriptionRequest, ReplicatedLog } from "@aspenjs/kv";

export type { SqlCell, SqlParameter, SqlQueryRequest, SqlQueryResult, SqlStore, SqlTable } from "@aspenjs/kv";

export { membershipOf } from "@aspenjs/ports";
export {
  findNodeRecord,
  isJoint,
  isMember,
  isVoter,
  memberIds,
  MEMBERSHIP_EMPTY,
  type Membership,
} from "@aspenjs/ports";
export type { NodeId, NodeRecord, PeerId } from "@aspenjs/ports";

export type { AddLearnerOptions, ChangeMembershipOptions, ClusterController, PromoteLearnerOptions } from "@aspenjs/kv";
export {
  NODE_ROLES,
  type ClusterState,
  type LatencySummary,
  type LeaderInfo,
  type NodeMetrics,
  type NodeRole,
  type PeerMetrics,
} from "@aspenjs/ports";
export {
  CLOCK_STANDINGS,
  type ClockStanding,
  type NodeObservation,
  type NodeSpace,
  type OwnReach,
  type PeerClock,
  type PeerObservation,
} from "@aspenjs/kv";
export type { LeaderChange, NodeActivity } from "@aspenjs/kv";
export type { BackupStatus, BlobRepairs, StateCheck, StateDetails } from "@aspenjs/kv";
export { PEER_CONTACTS, type PeerContact } from "@aspenjs/kv";
export { REGISTERED_STATUSES, type NodeSoftware, type RegisteredNode, type RegisteredStatus } from "@aspenjs/kv";

export { STORAGE_DONE, type StorageFault, type StorageOutcome } from "@aspenjs/ports";

export type { ChangePage, CommandResult, KeyValueStateMachine, LeaseKeys, StoredLease } from "@aspenjs/kv";
export {
  HARD_STATE_ZERO,
  type HardState,
  type LogReadOutcome,
  type LogState,
  type LogStore,
  type LogVerifyOutcome,
  type LogWriteBatch,
} from "@aspenjs/ports";
export type { BackupDestination, DestinationFile } from "@aspenjs/ports";
export type { FoundPeer, PeerDiscovery } from "@aspenjs/ports";
export type {
  SnapshotContents,
  SnapshotInstallOutcome,
  SnapshotMeta,
  SnapshotReader,
  SnapshotReadOutcome,
  SnapshotSink,
  SnapshotSource,
} from "@aspenjs/ports";
export type { SqlReader, SqlReading, SqlReadResult } from "@aspenjs/kv";
export type { AppliedState, ApplyOutcome, FlushOutcome, StateMachine, TakeSnapshotOutcome } from "@aspenjs/ports";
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
} from "@aspenjs/ports";

export { AspenError, AssertionFailure, ERROR_CODES, isRetryable } from "@aspenjs/runtime";
export { SILENT_LOGGER } from "@aspenjs/runtime";
export type { AspenErrorOptions, CancelTimer, Clock, ErrorCode, ErrorDetails } from "@aspenjs/runtime";
export type { LogFields, Logger, LogLevel, Random } from "@aspenjs/runtime";
export type { RepeatableSource, TermRun } from "@aspenjs/runtime";
export * from "./deprecated.ts";
