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
export type { BackupStatus, BlobRepairs, RequestDurations, StateCheck, StateDetails } from "./cluster/state-check.ts";
export { PEER_CONTACTS, type PeerContact } from "./cluster/peer-contact.ts";
export {
  REGISTERED_STATUSES,
  type NodeSoftware,
  type RegisteredNode,
  type RegisteredStatus,
} from "./cluster/registered-node.ts";
export type {
  ChangePage,
  CommandResult,
  KeyValueStateMachine,
  LeaseKeys,
  StoredLease,
} from "./state/key-value-state-machine.ts";
export type { SqlReader, SqlReading, SqlReadResult } from "./state/sql-reader.ts";
