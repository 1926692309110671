/**
 * The interfaces between the parts of a node: the log, the state machine, the transport, discovery, the destination of
 * backups, and membership. A backend implements one of them. Nothing here does I/O.
 * @packageDocumentation
 */
export type { ValueBlob } from "./state/value-blob.ts";
export type { EntryPayload, LogEntry, StoredMembership } from "./log/log-entry.ts";
export { compareLogIds, isSameLogId, LOG_ID_ZERO, type LogId, type LogIndex, type Term } from "./log/log-id.ts";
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
  ClusterState,
  LatencySummary,
  LeaderInfo,
  NodeMetrics,
  NodeRole,
  PeerMetrics,
} from "./membership/cluster-state.ts";
export type { StorageFault, StorageOutcome } from "./storage-fault.ts";
export {
  HARD_STATE_ZERO,
  type HardState,
  type LogReadOutcome,
  type LogState,
  type LogStore,
  type LogVerifyOutcome,
  type LogWriteBatch,
} from "./log/log-store.ts";
export type { BackupDestination, DestinationFile } from "./backups/backup-destination.ts";
export type { FoundPeer, PeerDiscovery } from "./network/peer-discovery.ts";
export type {
  SnapshotContents,
  SnapshotInstallOutcome,
  SnapshotMeta,
  SnapshotReader,
  SnapshotReadOutcome,
  SnapshotSink,
  SnapshotSource,
} from "./state/snapshot.ts";
export type {
  AppliedState,
  ApplyOutcome,
  FlushOutcome,
  StateMachine,
  TakeSnapshotOutcome,
} from "./state/state-machine.ts";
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
} from "./network/transport.ts";
