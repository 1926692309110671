/**
 * A node with files for the log, SQLite for the state and libp2p for the network.
 * @packageDocumentation
 */
export { NodeBuilder, openDefaultNode } from "./node-builder.ts";
export type { DiscoveryOptions } from "./discovery.ts";
export type {
  CreateTransport,
  DefaultNodeOptions,
  LogStoreContext,
  NodeBuilderOptions,
  OpenLogStore,
  OpenStateMachine,
  StateMachineContext,
  TransportContext,
} from "./node-builder.ts";

// These have moved to other packages.
export { compactDataDirectory, type CompactDataDirectoryOptions } from "./compaction.ts";
export { faultError } from "@aspenjs/data-directory";
export { clusterIdOf } from "@aspenjs/protocol";
export {
  asOwnerOfDataDirectory,
  examineDataDirectory,
  prepareRecovery,
  readOrCreateOwnSecret,
  readOrCreateSecretFile,
  readSecretFile,
  restoreBackup,
  undoRecovery,
} from "@aspenjs/data-directory/fs";
export type {
  CompactedPart,
  CompactionProgress,
  Damage,
  DirectoryCompaction,
  DirectoryExamination,
  ExaminationProgress,
  ExamineDataDirectoryOptions,
  ExaminedLog,
  ExaminedState,
  Finding,
  Notice,
  Omission,
  PreparedRecovery,
  PrepareRecoveryOptions,
  RecoveredNode,
  RecoveryPreview,
  RestoreBackupOptions,
  RestoredNode,
  UndoneRecovery,
  UndoRecoveryOptions,
} from "@aspenjs/data-directory/fs";
