/**
 * The contract of the key-value store: `KeyValueStore`, its commands, reads, watches and limits, and the calls that
 * manage a cluster. Nothing here does I/O.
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
export type {
  BlobCollection,
  BlobVerification,
  MemberBlobVerification,
  BlobCopy,
  BlobState,
  StoredBlob,
  StoredBlobStatus,
} from "./blobs/stored-blob.ts";
export type {
  DocumentAccess,
  DocumentChange,
  DocumentDeletion,
  DocumentGrant,
  DocumentImport,
  DocumentSettings,
  DocumentSettingsChange,
  DocumentStatus,
  DocumentSynchronization,
  DocumentValue,
  DocumentWrite,
  KeyOrigin,
  KeyTransfer,
} from "./documents/cluster-document.ts";
export { limits } from "./limits.ts";
export type { KeyRange } from "./entries/key-range.ts";
export type { KeyDeadline, KeyExpiry, KeyValueEntry, KeyValuePair, Revision } from "./entries/key-value-entry.ts";
export { decodeValueBlob } from "./blobs/blob-reference.ts";
export { compareKeys } from "./entries/key.ts";
export type {
  Compare,
  CompareOperator,
  NumberCompare,
  NumberTarget,
  OperationResult,
  RangeCompare,
  TransactionCommand,
  TransactionOperation,
  TransactionResult,
  ValueCompare,
} from "./writes/transaction.ts";
export type {
  AddResult,
  AddStep,
  TouchResult,
  TouchStep,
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
export type { WriteRefusal } from "./writes/write-refusal.ts";
export type { GetLeaseRequest, GetLeaseResult, ListLeasesRequest, ListLeasesResult } from "./reads/lease-read.ts";
export type {
  GetMultiRequest,
  GetMultiResult,
  GetRequest,
  GetResult,
  ReadConsistency,
  ReadFallback,
  ReadLabel,
  ReadOptions,
  ScanPage,
  ScanQuery,
  ScanRequest,
  ScanResult,
} from "./reads/read.ts";
export type { LeaseBinding, LeaseId, LeaseStatus } from "./leases/lease.ts";
export type { KeyChange, RevisionChanges, Watch, WatchBatch, WatchFilter, WatchRequest } from "./watches/watch.ts";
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
export type {
  AddLearnerOptions,
  ChangeMembershipOptions,
  ClusterController,
  PromoteLearnerOptions,
} from "./cluster/cluster-controller.ts";
export type {
  ClockStanding,
  NodeObservation,
  NodeSpace,
  OwnReach,
  PeerClock,
  PeerObservation,
} from "./cluster/node-observation.ts";
export type { LeaderChange, NodeActivity } from "./cluster/node-activity.ts";
export type { BackupStatus, BlobRepairs, RequestDurations, StateCheck, StateDetails } from "./cluster/state-check.ts";
export type { PeerContact } from "./cluster/peer-contact.ts";
export type { NodeSoftware, RegisteredNode, RegisteredStatus } from "./cluster/registered-node.ts";
export type {
  ChangePage,
  CommandResult,
  KeyValueStateMachine,
  RecordedRevision,
  LeaseKeys,
  StoredLease,
} from "./state/key-value-state-machine.ts";
export type { SqlReader, SqlReading, SqlReadResult } from "./state/sql-reader.ts";
